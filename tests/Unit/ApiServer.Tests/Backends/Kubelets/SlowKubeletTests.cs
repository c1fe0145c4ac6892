using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using MiniKube.ControlPlane.ApiServer.Backends.Kubelets;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ApiServer.Tests.Backends.Kubelets;

public sealed class SlowKubeletTests
{
    /// <summary>Longer than the default of <c>--kubelet-timeout</c>, which kube-apiserver does not apply to its connections.</summary>
    private static readonly TimeSpan Stall = TimeSpan.FromSeconds(6);

    /// <summary>kubectl does not try again, so a short limit would make logs, exec and port-forward fail on a busy node.</summary>
    [Fact]
    public async Task A_kubelet_that_stalls_before_the_handshake_is_reached()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var kubelets = new KubeletClient(new ApiServerOptions(), TimeProvider.System, _ => true);
        using var request = new HttpRequestMessage(HttpMethod.Get, $"https://{listener.LocalEndpoint}/containerLogs");
        var answered = AnswerLateAsync(listener);

        using var response = await kubelets.Invoker.SendAsync(request, CancellationToken.None);

        Assert.Equal(HttpStatusCode.NoContent, response.StatusCode);
        await answered;
    }

    private static async Task AnswerLateAsync(TcpListener listener)
    {
        using var authority = CertificateAuthority.Create("test-ca");
        var spec = new CertificateSpec { CommonName = "system:node:n1", DnsNames = ["n1"], Usage = CertificateUsage.Server };
        using var certificate = authority.Issue(spec).ToX509();
        using var client = await listener.AcceptTcpClientAsync();
        await Task.Delay(Stall);
        await using var tls = new SslStream(client.GetStream());
        await tls.AuthenticateAsServerAsync(certificate);
        using var reader = new StreamReader(tls, leaveOpen: true);
        string? line;
        do line = await reader.ReadLineAsync();
        while (line is { Length: > 0 });
        await tls.WriteAsync("HTTP/1.1 204 No Content\r\n\r\n"u8.ToArray());
    }
}
