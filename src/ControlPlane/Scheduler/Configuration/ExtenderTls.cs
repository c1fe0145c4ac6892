using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ControlPlane.Scheduler.Configuration;

/// <summary>The <c>tlsConfig</c> of an extender. Data takes precedence over a file.</summary>
/// <param name="Trust">Null for the authorities of the machine.</param>
internal sealed record ExtenderTls(bool Insecure = false, string? ServerName = null, X509Certificate2Collection? Trust = null,
    Func<X509Certificate2>? Certificate = null)
{
    /// <param name="enableHttps">As in Kubernetes, its only effect is that the server is not verified if no authority is given.</param>
    /// <exception cref="ConfigurationException">A certificate or a key cannot be read.</exception>
    public static ExtenderTls Read(YamlObject? yaml, bool enableHttps)
    {
        if (yaml is null) return new(Insecure: enableHttps);
        try
        {
            var (insecure, trust) = (yaml.Truth("insecure") ?? false, ReadTrust(yaml));
            if (insecure && trust is not null)
                throw new ConfigurationException($"{yaml.Path}: specifying a root certificates file with the insecure flag is not allowed");
            var read = new ExtenderTls(insecure || (enableHttps && trust is null), yaml.Text("serverName"), trust, ReadCertificate(yaml));
            if (read.ServerName is { } name && Uri.CheckHostName(name) == UriHostNameType.Unknown)
                throw new ConfigurationException($"{yaml.Path}.serverName: \"{name}\" is not a host name");
            yaml.RefuseOthers();
            return read;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException or CryptographicException
            or ArgumentException)
        {
            throw new ConfigurationException($"{yaml.Path}: {e.Message}");
        }
    }

    public SslClientAuthenticationOptions Options() =>
        Insecure ? ClientTls.Unverified(Certificate) : ClientTls.Options(Trust is { } trust ? () => trust : null, Certificate);

    private static X509Certificate2Collection? ReadTrust(YamlObject yaml)
    {
        if (Pem(yaml, "ca") is not { } pem) return null;
        var trust = new X509Certificate2Collection();
        trust.ImportFromPem(pem);
        return trust.Count > 0 ? trust : throw new ConfigurationException($"{yaml.Path}: unable to load root certificates");
    }

    private static Func<X509Certificate2>? ReadCertificate(YamlObject yaml)
    {
        var (certificate, key) = (Pem(yaml, "cert"), Pem(yaml, "key"));
        if (certificate is null && key is null) return null;
        if (certificate is null || key is null)
            throw new ConfigurationException($"{yaml.Path}: a client certificate and its key must be given together");
        var parsed = PemFiles.ParseCertificate(certificate, key);
        if ((yaml.Text("certData") ?? yaml.Text("keyData")) is not null) return () => parsed;
        parsed.Dispose();
        var files = new ReloadingCertificate(yaml.Text("certFile")!, yaml.Text("keyFile")!);
        return () => files.Current;
    }

    private static string? Pem(YamlObject yaml, string name) => (yaml.Text($"{name}Data"), yaml.Text($"{name}File")) switch
    {
        ({ } data, _) => Encoding.UTF8.GetString(Convert.FromBase64String(data)),
        (_, { } file) => File.ReadAllText(file),
        _ => null,
    };
}
