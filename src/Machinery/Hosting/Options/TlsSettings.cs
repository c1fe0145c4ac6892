using System.Net.Security;
using System.Security.Authentication;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using static System.Net.Security.TlsCipherSuite;

namespace MiniKube.Machinery.Hosting.Options;

/// <summary><c>--tls-min-version</c> and <c>--tls-cipher-suites</c> of a server, with the names of Go. As in Go, the cipher suites apply
/// to TLS 1.2 only, and their order does not matter.</summary>
public sealed class TlsSettings
{
    public const string MinVersionHelp =
        "Minimum TLS version supported: VersionTLS12 or VersionTLS13. VersionTLS10 and VersionTLS11 count as VersionTLS12.";

    public const string CipherSuitesHelp =
        "Comma-separated list of cipher suites for TLS 1.2, such as TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256. "
        + "If omitted, the default cipher suites are used.";

    private static readonly TlsCipherSuite[] Tls13Suites = [TLS_AES_128_GCM_SHA256, TLS_AES_256_GCM_SHA384, TLS_CHACHA20_POLY1305_SHA256];

    private static readonly TlsCipherSuite[] PreferredSuites =
    [
        TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
        TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,
        TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256, TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256,
        TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA, TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA,
        TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA, TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA,
    ];

    private static readonly TlsCipherSuite[] InsecureSuites =
    [
        TLS_RSA_WITH_AES_128_GCM_SHA256, TLS_RSA_WITH_AES_256_GCM_SHA384, TLS_RSA_WITH_AES_128_CBC_SHA, TLS_RSA_WITH_AES_256_CBC_SHA,
        TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256, TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256, TLS_RSA_WITH_AES_128_CBC_SHA256,
        TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA, TLS_RSA_WITH_3DES_EDE_CBC_SHA,
        TLS_ECDHE_ECDSA_WITH_RC4_128_SHA, TLS_ECDHE_RSA_WITH_RC4_128_SHA, TLS_RSA_WITH_RC4_128_SHA,
    ];

    private static readonly TlsCipherSuite[] AllSuites = [.. Tls13Suites, .. PreferredSuites, .. InsecureSuites];

    private readonly bool _requiresTls13;
    private readonly CipherSuitesPolicy? _policy;

    private TlsSettings(bool requiresTls13, CipherSuitesPolicy? policy, IReadOnlyList<string> warnings) =>
        (_requiresTls13, _policy, Warnings) = (requiresTls13, policy, warnings);

    /// <summary>Changes nothing.</summary>
    public static TlsSettings Default { get; } = new(requiresTls13: false, policy: null, []);

    /// <summary>What the component logs when it starts.</summary>
    public IReadOnlyList<string> Warnings { get; }

    /// <param name="minVersion">Null or empty for the default.</param>
    /// <param name="cipherSuites">Empty for the default.</param>
    /// <exception cref="FlagException">A name is unknown, HTTP/2 could not be served, or this system cannot apply a setting.</exception>
    public static TlsSettings Parse(string? minVersion, IEnumerable<string> cipherSuites)
    {
        HashSet<TlsCipherSuite> suites = [.. cipherSuites.Select(Suite)];
        List<string> warnings = [.. InsecureSuites.Where(suites.Contains).Select(suite => $"Use of insecure cipher '{suite}' detected.")];
        if (minVersion is "VersionTLS10" or "VersionTLS11")
            warnings.Add($"--tls-min-version is {minVersion}, but MiniKube serves no version below TLS 1.2.");
        else if (minVersion is not (null or "" or "VersionTLS12" or "VersionTLS13"))
            throw new FlagException($"--tls-min-version: unknown tls version \"{minVersion}\"");

        var requiresTls13 = minVersion == "VersionTLS13";
        if (requiresTls13 && !OperatingSystem.IsLinux()) throw new FlagException("--tls-min-version: VersionTLS13 needs Linux");
        return new TlsSettings(requiresTls13, requiresTls13 || suites.Count == 0 ? null : Policy(suites), warnings);
    }

    /// <summary>Call this after everything else that configures the port, because it extends <c>OnAuthenticate</c>.</summary>
    public void Apply(HttpsConnectionAdapterOptions https)
    {
        var before = https.OnAuthenticate;
        https.OnAuthenticate = (connection, handshake) =>
        {
            before?.Invoke(connection, handshake);
            Apply(handshake);
        };
    }

    public void Apply(SslServerAuthenticationOptions handshake)
    {
        if (_requiresTls13) handshake.EnabledSslProtocols = SslProtocols.Tls13;
        if (_policy is not null) handshake.CipherSuitesPolicy = _policy;
    }

    private static TlsCipherSuite Suite(string name)
    {
        // Kubernetes also takes the names that Go once had for the two ChaCha20 suites.
        var standard = name.EndsWith("_WITH_CHACHA20_POLY1305", StringComparison.Ordinal) ? name + "_SHA256" : name;
        return Array.FindIndex(AllSuites, suite => suite.ToString() == standard) is >= 0 and var index
            ? AllSuites[index]
            : throw new FlagException($"--tls-cipher-suites: Cipher suite {name} not supported or doesn't exist");
    }

    private static CipherSuitesPolicy Policy(HashSet<TlsCipherSuite> suites)
    {
        if (!suites.Contains(TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256) && !suites.Contains(TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256))
        {
            throw new FlagException("--tls-cipher-suites is missing an HTTP/2-required AES_128_GCM_SHA256 cipher (need at least one of "
                + "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 or TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256)");
        }

        // .NET turns TLS 1.3 off unless the policy has its suites.
        return OperatingSystem.IsLinux()
            ? new CipherSuitesPolicy(AllSuites.Where(suite => Tls13Suites.Contains(suite) || suites.Contains(suite)))
            : throw new FlagException("--tls-cipher-suites needs Linux");
    }
}
