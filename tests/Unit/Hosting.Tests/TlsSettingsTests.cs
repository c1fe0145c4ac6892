using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Hosting.Tests;

public sealed class TlsSettingsTests
{
    private const string Aes128 = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256", ChaCha = "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305";

    [Theory]
    [InlineData("VersionTLS14", Aes128, "unknown tls version \"VersionTLS14\"")]
    [InlineData("", "TLS_NULL_WITH_NULL_NULL", "Cipher suite TLS_NULL_WITH_NULL_NULL not supported or doesn't exist")]
    [InlineData("", ChaCha, "missing an HTTP/2-required AES_128_GCM_SHA256 cipher")]
    public void What_Kubernetes_refuses_is_refused(string version, string suite, string message) =>
        Assert.Contains(message, Assert.Throws<FlagException>(() => TlsSettings.Parse(version, [suite])).Message, StringComparison.Ordinal);

    [Fact]
    public void Weak_settings_get_a_warning() => Assert.Equal(
        [
            "Use of insecure cipher 'TLS_RSA_WITH_RC4_128_SHA' detected.",
            "--tls-min-version is VersionTLS10, but MiniKube serves no version below TLS 1.2.",
        ],
        TlsSettings.Parse("VersionTLS10", [Aes128, "TLS_RSA_WITH_RC4_128_SHA"]).Warnings);

    [Fact]
    public void Profiling_cannot_be_enabled() => Assert.Equal("only --profiling=false is supported", Assert.Throws<FlagException>(
        () => HealthServerOptions.From(new SecureServingFlags { Profiling = true }, 0, NullLogger.Instance)).Message);

    [Theory]
    [InlineData("--profiling=false", TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, true)]
    [InlineData("--tls-min-version=VersionTLS13", TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, false)]
    [InlineData("--tls-min-version=VersionTLS13", TlsCipherSuite.TLS_AES_256_GCM_SHA384, true)]
    [InlineData($"--tls-cipher-suites={Aes128},{ChaCha}", TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256, true)]
    [InlineData($"--tls-cipher-suites={Aes128},{ChaCha}", TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, false)]
    [InlineData($"--tls-cipher-suites={Aes128},{ChaCha}", TlsCipherSuite.TLS_AES_256_GCM_SHA384, true)]
    public async Task A_port_accepts_only_the_handshakes_that_its_flags_allow(string flag, TlsCipherSuite offered, bool isAccepted)
    {
        var flags = FlagBinder.Bind<SecureServingFlags>("test", [flag], "MK_TEST").Options!;
        using var certificate = ServerTls.SelfSigned("test");
        var options = HealthServerOptions.From(flags, 0, NullLogger.Instance) with { Certificate = () => certificate };
        await using var server = await HealthServer.StartAsync(options, new HealthChecks(), null, NullLoggerFactory.Instance, default);
        using var client = new TcpClient();
        await client.ConnectAsync(server.Address.Host, server.Address.Port);
        await using var stream = new SslStream(client.GetStream());

        var failure = await Record.ExceptionAsync(() => stream.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = "test",
            CipherSuitesPolicy = OperatingSystem.IsLinux() ? new CipherSuitesPolicy([offered]) : null,
            RemoteCertificateValidationCallback = (_, served, _, _) => certificate.Equals(served),
        }));

        if (isAccepted) Assert.Equal((null, offered), (failure, stream.NegotiatedCipherSuite));
        else Assert.True(failure is AuthenticationException or IOException, $"the handshake was not refused: {failure}");
    }
}
