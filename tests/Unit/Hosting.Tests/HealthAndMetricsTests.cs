using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Hosting.Tests;

public sealed class HealthAndMetricsTests
{
    [Fact]
    public async Task Checks_are_reported_in_the_words_of_kubernetes()
    {
        var checks = new HealthChecks();
        string? trouble = null;
        checks.Add("etcd", HealthEndpoints.Readyz, () => trouble);
        Assert.Equal(new HealthReport(true, "ok"), await checks.ReportAsync(HealthEndpoints.Readyz, verbose: false, [], default));
        Assert.Equal("[+]ping ok\n[+]etcd ok\nreadyz check passed\n",
            (await checks.ReportAsync(HealthEndpoints.Readyz, verbose: true, [], default)).Text);
        trouble = "no leader";
        Assert.Equal(new HealthReport(false, "[+]ping ok\n[-]etcd failed: no leader\nreadyz check failed\n"),
            await checks.ReportAsync(HealthEndpoints.Readyz, verbose: false, [], default));
        Assert.Equal("[+]ping ok\n[+]etcd excluded: ok\nreadyz check passed\n",
            (await checks.ReportAsync(HealthEndpoints.Readyz, verbose: true, ["etcd"], default)).Text);
        Assert.True((await checks.ReportAsync(HealthEndpoints.Livez, verbose: false, [], default)).Healthy);
        Assert.Equal("internal server error: no leader\n", (await checks.ReportOneAsync(HealthEndpoints.Readyz, "etcd", default))?.Text);
        Assert.Null(await checks.ReportOneAsync(HealthEndpoints.Livez, "etcd", default));
    }

    [Fact]
    public async Task A_check_that_throws_has_failed()
    {
        var checks = new HealthChecks();
        checks.Add("disk", HealthEndpoints.All, _ => throw new IOException("full"));
        Assert.Contains("[-]disk failed: full", (await checks.ReportAsync(HealthEndpoints.Healthz, verbose: false, [], default)).Text);
    }

    [Fact]
    public void Metrics_are_written_in_the_prometheus_format()
    {
        var metrics = new MetricRegistry();
        var counter = metrics.Counter("test_total", "A test.", "code", "verb");
        counter.With("200", "GET").Increment();
        counter.With("500", "a\"b\\c\n").Add(2);
        metrics.Gauge("test_gauge", "G.").Set(1.5);
        var histogram = metrics.Histogram("test_seconds", "H.", [0.1, 1], "x");
        foreach (var value in new[] { 0.05, 0.1, 0.5, 5 }) histogram.With("y").Observe(value);
        var text = metrics.Render();
        Assert.Contains(
            "# HELP test_total A test.\n# TYPE test_total counter\ntest_total{code=\"200\",verb=\"GET\"} 1\ntest_total{code=\"500\",verb=\"a\\\"b\\\\c\\n\"} 2\n",
            text);
        Assert.Contains("test_gauge 1.5\n", text);
        Assert.Contains(
            "test_seconds_bucket{x=\"y\",le=\"0.1\"} 2\ntest_seconds_bucket{x=\"y\",le=\"1\"} 3\ntest_seconds_bucket{x=\"y\",le=\"+Inf\"} 4\ntest_seconds_sum{x=\"y\"} 5.65",
            text);
        Assert.Contains("process_resident_memory_bytes ", text);
        Assert.Same(counter, metrics.Counter("test_total", "again", "code", "verb"));
        Assert.Throws<ArgumentException>(() => counter.With("only one"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(1000)]
    public void Label_values_of_any_length_find_their_own_series(int length)
    {
        var (counter, prefix) = (new MetricRegistry().Counter("test_total", "A test.", "name"), new string('x', length));
        var series = counter.With(prefix + "a");

        Assert.Same(series, counter.With(prefix + "a"));
        Assert.NotSame(series, counter.With(prefix + "b"));
        counter.Remove(prefix + "a");
        Assert.NotSame(series, counter.With(prefix + "a"));
    }

    [Fact]
    public async Task Metrics_can_be_written_while_series_are_added_and_removed()
    {
        var counter = new Counter("test_total", "A test.", ["pod"]);
        var changes = Task.Run(() =>
        {
            for (var i = 0; i < 300_000; i++)
            {
                counter.With("a");
                counter.Remove("a");
            }
        });
        while (!changes.IsCompleted) Assert.Null(Record.Exception(() => counter.Write(new())));
        await changes;
    }

    [Fact]
    public async Task The_health_port_serves_over_tls_and_gives_metrics_only_to_known_clients()
    {
        using var authority = CertificateAuthority.Create("ca");
        using var certificate =
            authority.Issue(new CertificateSpec { CommonName = "srv", IpAddresses = [IPAddress.Loopback], Usage = CertificateUsage.Server })
                .ToX509();
        using var client = authority.Issue(new CertificateSpec { CommonName = "prometheus" }).ToX509();
        var trust = new X509Certificate2Collection(authority.Certificate);
        var options = new HealthServerOptions { Port = 0, Certificate = () => certificate, ClientTrust = () => trust };
        await using var server = await HealthServer.StartAsync(options, new HealthChecks(), new MetricRegistry(),
            NullLoggerFactory.Instance, default);
        using var stranger = new HttpClient(new SocketsHttpHandler { SslOptions = ClientTls.Options(() => trust, null) });
        Assert.Equal("ok", await stranger.GetStringAsync(new Uri(server.Address, "/livez")));
        Assert.Contains("livez check passed", await stranger.GetStringAsync(new Uri(server.Address, "/livez?verbose")));
        Assert.Equal(HttpStatusCode.Unauthorized, (await stranger.GetAsync(new Uri(server.Address, "/metrics"))).StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await stranger.GetAsync(new Uri(server.Address, "/other"))).StatusCode);
        using var known = new HttpClient(new SocketsHttpHandler { SslOptions = ClientTls.Options(() => trust, () => client) });
        Assert.Contains("process_cpu_seconds_total", await known.GetStringAsync(new Uri(server.Address, "/metrics")));
        using var deceived = new HttpClient(new SocketsHttpHandler { SslOptions = ClientTls.Options(() => [client], null) });
        await Assert.ThrowsAsync<HttpRequestException>(() => deceived.GetStringAsync(new Uri(server.Address, "/livez")));
    }

    [Theory]
    [InlineData("127.0.0.1", HttpStatusCode.OK)]
    [InlineData("127.0.0.2", HttpStatusCode.Forbidden)]
    public async Task Metrics_can_be_limited_to_an_address(string allowed, HttpStatusCode expected)
    {
        var options = new HealthServerOptions { Port = 0, Tls = false, MetricsClients = [IPAddress.Parse(allowed)] };
        await using var server = await HealthServer.StartAsync(options, new HealthChecks(), new MetricRegistry(),
            NullLoggerFactory.Instance, default);
        using var http = new HttpClient();
        Assert.Equal(expected, (await http.GetAsync(new Uri(server.Address, "/metrics"))).StatusCode);
    }

    [Fact]
    public void A_certificate_without_its_key_is_refused() => Assert.Throws<FlagException>(
        () => HealthServerOptions.From(new SecureServingFlags { CertFile = "server.crt" }, 0, NullLogger.Instance));

    [Fact]
    public async Task A_client_can_connect_when_others_have_taken_all_connections()
    {
        await using var server = await HealthServer.StartAsync(new HealthServerOptions { Port = 0, Tls = false }, new HealthChecks(), null,
            NullLoggerFactory.Instance, default);
        var idle = new List<TcpClient>();
        for (var i = 0; i <= HealthServer.MaxConnections; i++)
        {
            idle.Add(new TcpClient(new IPEndPoint(IPAddress.Parse($"127.0.1.{1 + (i % 5)}"), 0)));
            await idle[i].ConnectAsync(IPAddress.Loopback, server.Address.Port);
        }

        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        var closed = await Task.WhenAny(idle.Select(c => c.GetStream().ReadAsync(new byte[1], patience.Token).AsTask()));
        // The server may see them in another order. It closes one that it refuses, and resets one that it replaces.
        if (closed.Exception?.InnerException?.InnerException is not SocketException { SocketErrorCode: SocketError.ConnectionReset })
            Assert.Equal(0, await closed);

        using var other = new TcpClient(new IPEndPoint(IPAddress.Parse("127.0.0.2"), 0));
        await other.ConnectAsync(IPAddress.Loopback, server.Address.Port);
        await other.GetStream().WriteAsync("GET /healthz HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"u8.ToArray(), patience.Token);
        using var answer = new StreamReader(other.GetStream());
        Assert.StartsWith("HTTP/1.1 200", await answer.ReadLineAsync(patience.Token), StringComparison.Ordinal);
        idle.ForEach(c => c.Dispose());
    }
}
