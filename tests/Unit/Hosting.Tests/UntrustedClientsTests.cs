using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Hosting.Tests;

public sealed class UntrustedClientsTests
{
    [Fact]
    public async Task What_a_server_does_not_read_stays_in_the_socket()
    {
        var buffered = new TaskCompletionSource<long>();
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelForUntrustedClients().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0,
            listen => listen.Run(async connection =>
            {
                var length = 0L;
                for (var looks = 0; looks < 20; looks += length < UntrustedClients.ReadAheadBytes ? 0 : 1)
                {
                    var input = (await connection.Transport.Input.ReadAsync()).Buffer;
                    length = input.Length;
                    connection.Transport.Input.AdvanceTo(input.Start);
                    await Task.Delay(1);
                }
                buffered.SetResult(length);
            })));
        await using var app = builder.Build();
        await app.StartAsync();
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, new Uri(app.Urls.First()).Port);

        var sending = client.GetStream().WriteAsync(new byte[512 * 1024]).AsTask();

        Assert.InRange(await buffered.Task, 1, 2 * UntrustedClients.ReadAheadBytes);
        await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    [Theory]
    [InlineData("HTTP/1.0", false)]
    [InlineData("HTTP/1.1", false)]
    [InlineData("HTTP/2", true)]
    public async Task A_request_that_may_be_pipelined_gives_up_its_thread(string protocol, bool keepsThread)
    {
        using var isInCall = new ThreadLocal<bool> { Value = true };
        bool? wasInCall = null;

        var handling = UntrustedClients.TakingTurns(_ => Task.FromResult(wasInCall = isInCall.Value))(
            new DefaultHttpContext { Request = { Protocol = protocol } });
        isInCall.Value = false;
        await handling;

        Assert.Equal(keepsThread, wasInCall);
    }

    [Fact]
    public async Task Metrics_are_computed_for_one_client_at_a_time()
    {
        var (active, overlaps) = (0, 0);
        var options = new HealthServerOptions
        {
            Port = 0,
            Tls = false,
            BeforeMetrics = async cancellationToken =>
            {
                Interlocked.Add(ref overlaps, Interlocked.Increment(ref active) - 1);
                await Task.Delay(20, cancellationToken);
                Interlocked.Decrement(ref active);
            },
        };
        await using var server = await HealthServer.StartAsync(options, new HealthChecks(), new(), NullLoggerFactory.Instance, default);
        using var http = new HttpClient();

        await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => http.GetStringAsync(new Uri(server.Address, "/metrics"))));

        Assert.Equal(0, overlaps);
    }

    [Fact]
    public async Task A_health_port_does_not_offer_http2()
    {
        await using var server = await HealthServer.StartAsync(new HealthServerOptions { Port = 0 }, new HealthChecks(), null,
            NullLoggerFactory.Instance, default);
        using var http = new HttpClient(new SocketsHttpHandler { SslOptions = ClientTls.Unverified() });
        http.DefaultRequestVersion = HttpVersion.Version20;

        Assert.Equal(HttpVersion.Version11, (await http.GetAsync(new Uri(server.Address, "/livez"))).Version);
    }
}
