using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Hosting.Tests;

public sealed class RecordsInTurnsTests
{
    private static readonly byte[] TwoRecords = [23, 3, 3, 0, 2, 1, 2, 23, 3, 3, 0, 1, 3];

    [Fact]
    public async Task A_read_ends_with_its_record()
    {
        await using var stream = new RecordsInTurns(new MemoryStream(TwoRecords), "one");
        List<int> lengths = [];
        while (await stream.ReadAsync(new byte[100]) is > 0 and var length) lengths.Add(length);
        Assert.Equal([5, 2, 5, 1], lengths);
    }

    [Fact]
    public async Task A_record_waits_only_while_others_of_its_server_are_handled()
    {
        var waiting = await WhileBusyAsync("busy", async () =>
        {
            var late = ReadRecordAsync("busy");
            await ReadRecordAsync("other");
            using var abandoned = new CancellationTokenSource();
            var cancelled = ReadRecordAsync("busy", abandoned.Token);
            await abandoned.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
            Assert.False(late.IsCompleted);
            return late;
        });
        await waiting;
    }

    [Fact]
    public async Task Only_clients_with_a_certificate_take_turns()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=any", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddMinutes(-5), DateTimeOffset.UtcNow.AddDays(1));
        await using var server = await HealthServer.StartAsync(new HealthServerOptions { Port = 0, Certificate = () => certificate },
            new HealthChecks(), new MetricRegistry(), NullLoggerFactory.Instance, default);

        var waiting = await WhileBusyAsync(server.Address.Host, async () =>
        {
            var late = GetAsync(() => certificate);
            for (var i = 0; i < 20; i++) await GetAsync(identity: null);
            Assert.False(late.IsCompleted);
            return late;
        });
        await waiting;

        async Task GetAsync(Func<X509Certificate2>? identity)
        {
            using var http = new HttpClient(new SocketsHttpHandler { SslOptions = ClientTls.Unverified(identity) }.WithLimitedHandshakes());
            await http.GetStringAsync(new Uri(server.Address, "/livez"));
        }
    }

    /// <summary>Holds all turns of the host while the action runs.</summary>
    private static async Task<T> WhileBusyAsync<T>(string host, Func<Task<T>> action)
    {
        using var late = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        using var release = new ManualResetEventSlim();
        using var handling = new SemaphoreSlim(0);
        Task[] busy = [.. Enumerable.Range(0, RecordsInTurns.AtOnce).Select(_ => Task.Run(HandleSlowlyAsync))];
        try
        {
            foreach (var _ in busy) await handling.WaitAsync(late.Token);
            return await action();
        }
        finally
        {
            release.Set();
            await Task.WhenAll(busy);
        }

        // A record that is ready before its reader has started to wait is handled without a turn.
        async Task HandleSlowlyAsync()
        {
            while (!Environment.StackTrace.Contains("ResumeInTurn", StringComparison.Ordinal)) await ReadRecordAsync(host, late.Token);
            handling.Release();
            release.Wait(late.Token);
        }
    }

    private static async Task ReadRecordAsync(string host, CancellationToken cancellationToken = default) =>
        await new RecordsInTurns(new MemoryStream(TwoRecords), host).ReadExactlyAsync(new byte[7], cancellationToken);
}
