using System.Diagnostics;
using System.Net;
using System.Threading.Channels;
using Microsoft.AspNetCore.Hosting;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Cluster.Tests;

/// <summary>The real HAProxy in front of one server.</summary>
public sealed class OnlyApiServerTests
{
    [Fact]
    public async Task The_only_server_gets_no_clients_before_it_is_ready_and_keeps_them_when_its_checks_fail()
    {
        using var certificate = ServerTls.SelfSigned("localhost");
        await using var server = await FakeApi.StartAsync(listen => listen.UseHttps(certificate));
        var (checks, isReady) = (Channel.CreateUnbounded<bool>(), false);
        server.Handler = (http, _) =>
        {
            var passes = http.Request.Path != "/readyz" || Volatile.Read(ref isReady);
            if (http.Request.Path == "/readyz") checks.Writer.TryWrite(passes);
            return FakeApi.JsonAsync(http, "{}", passes ? 200 : 500);
        };
        var (address, file) = ($"127.0.0.1:{LoopbackPorts.Free(1)[0]}", Path.GetTempFileName());
        var config = LoadBalancerProcess.Config([], [address], [$"127.0.0.1:{server.Port}"]);
        await File.WriteAllTextAsync(file, config.Replace(" inter 4s", " inter 1s", StringComparison.Ordinal));
        using var balancer = Process.Start("haproxy", ["-q", "-db", "-n", "100", "-f", file]);
        using var client = new HttpClient(new SocketsHttpHandler
        {
            UseProxy = false,
            PooledConnectionLifetime = TimeSpan.Zero,
            SslOptions = { RemoteCertificateValidationCallback = (_, peer, _, _) => certificate.Equals(peer) },
        });
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        try
        {
            await FailedChecksAsync(4);
            Assert.False(await IsServedAsync());

            Volatile.Write(ref isReady, true);
            while (!await IsServedAsync()) await checks.Reader.ReadAsync(limit.Token);
            Volatile.Write(ref isReady, false);
            while (checks.Reader.TryRead(out _)) continue;
            await FailedChecksAsync(8);

            Assert.True(await IsServedAsync());
        }
        finally
        {
            balancer.Kill();
            File.Delete(file);
        }

        async Task FailedChecksAsync(int count)
        {
            while (count > 0) count -= await checks.Reader.ReadAsync(limit.Token) ? 0 : 1;
        }

        async Task<bool> IsServedAsync()
        {
            try
            {
                using var response = await client.GetAsync(new Uri($"https://{address}/version"));
                return response.StatusCode == HttpStatusCode.OK;
            }
            catch (HttpRequestException)
            {
                return false;
            }
        }
    }
}
