using System.Net;
using System.Net.Sockets;
using System.Text;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cluster.Tests;

public sealed class HealthProbeTests
{
    [Theory]
    [InlineData("500 X\r\nContent-Type: text/plain; charset=unknown", 1, "status 500: x")]
    [InlineData("302 X\r\nLocation: http://127.0.0.1:9/", 0, "status 302")]
    [InlineData("500 X\r\nContent-Length: 100000000", 0, "maximum buffer size")]
    [InlineData("500 X", 20_000, "x...x")]
    public async Task A_hostile_response_only_makes_its_process_unhealthy(string head, int bodyLength, string reason) =>
        Assert.Contains(reason, await CheckAsync(head, new string('x', bodyLength)), StringComparison.Ordinal);

    [Fact]
    public async Task A_reason_in_the_form_of_etcd_ends_at_its_first_line_break() => Assert.Equal(
        "health check failed with status 503: real", await CheckAsync("503 X", "{\"health\":\"false\",\"reason\":\"real\nforged\"}"));

    private static async Task<string?> CheckAsync(string head, string body)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var http = HealthProbe.CreateClient(TimeSpan.FromMinutes(1));
        var process = ContainerdProcess.Of(1, new("/state")) with { HealthUrl = $"http://{listener.LocalEndpoint}" };
        var checking = HealthProbe.CheckAsync(process, http, default);
        using var node = await listener.AcceptSocketAsync();
        await node.ReceiveAsync(new byte[1024]);
        await node.SendAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 {head}\r\n\r\n{body}"));
        node.Shutdown(SocketShutdown.Send);
        return await checking;
    }
}
