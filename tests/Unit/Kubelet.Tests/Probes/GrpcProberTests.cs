using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using MiniKube.Node.Kubelet.Probes;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Probes;

public sealed class GrpcProberTests
{
    [Fact]
    public async Task A_large_response_is_not_read()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.ConfigureKestrel(k => k.Listen(System.Net.IPAddress.Loopback, 0, port => port.Protocols = HttpProtocols.Http2));
        await using var app = builder.Build();
        byte[] prefixOfOneMebibyte = [0, 0, 16, 0, 0];
        app.Run(async http =>
        {
            http.Response.ContentType = "application/grpc";
            await http.Request.Body.CopyToAsync(Stream.Null);
            await http.Response.Body.WriteAsync(prefixOfOneMebibyte);
        });
        await app.StartAsync();
        var target = new ProbeTarget(Pod(), Container("main"), "id", "127.0.0.1");
        var probe = new Probe { Grpc = new GRPCAction { Port = new Uri(app.Urls.First()).Port } };
        var outcome = await new GrpcProber(TimeProvider.System).ProbeAsync(target, probe, TimeSpan.FromMinutes(1), default);
        Assert.Contains("exceeds the maximum", outcome.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_probe_with_the_longest_timeout_reports_a_closed_port()
    {
        var container = Container("main");
        var target = new ProbeTarget(Pod(container), container, "id", "127.0.0.1");
        var probe = new Probe { Grpc = new GRPCAction { Port = 1 } };
        var outcome = await new GrpcProber(TimeProvider.System).ProbeAsync(target, probe, TimeArithmetic.LongestWait, default);
        Assert.Equal(ProbeVerdict.Failure, outcome.Verdict);
    }
}
