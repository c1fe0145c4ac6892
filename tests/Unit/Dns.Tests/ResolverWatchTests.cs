using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Addons.Dns.Forwarding;
using MiniKube.Addons.Dns.Wire;

namespace MiniKube.Dns.Tests;

public sealed class ResolverWatchTests : IDisposable, INameServerClient, ILogger
{
    private const string Dead = "192.0.2.9", Looping = "192.0.2.8";

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-resolver-").FullName;
    private readonly FakeTimeProvider _time = new();
    private readonly ConcurrentQueue<string> _warnings = new();

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task The_servers_follow_a_file_that_is_rewritten_replaced_or_linked()
    {
        var (file, other) = ($"{_folder}/resolv.conf", $"{_folder}/other");
        using var forwarder = new Forwarder([], this, _time, this);
        using var stop = new CancellationTokenSource();
        var watch = new ResolverWatch(file, forwarder, _time, this).RunAsync([], stop.Token);

        await File.WriteAllTextAsync(file, "nameserver 192.0.2.1\n");
        await UntilAnsweredByAsync(1);
        await File.WriteAllTextAsync(other, "nameserver 192.0.2.2\n");
        File.Move(other, file, overwrite: true);
        await UntilAnsweredByAsync(2);

        File.Delete(file);
        File.CreateSymbolicLink(file, other);
        _time.Advance(TimeSpan.FromMinutes(1));
        await UntilAnsweredByAsync(2);
        await File.WriteAllTextAsync(other, $"nameserver {Looping}\nnameserver 192.0.2.3\n");
        await UntilAnsweredByAsync(3);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => watch);

        async Task UntilAnsweredByAsync(byte host)
        {
            using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
            while ((await AskAsync(forwarder))[^1] != host || watch.IsCompleted)
            {
                _time.Advance(TimeSpan.FromSeconds(2));
                await Task.Delay(5, limit.Token);
            }
        }
    }

    [Fact]
    public async Task Silent_servers_are_logged_once_a_minute()
    {
        using var forwarder = new Forwarder([IPEndPoint.Parse($"{Dead}:53")], this, _time, this);
        await AskAsync(forwarder);
        await AskAsync(forwarder);
        Assert.Equal($"No upstream answers, so forwarded queries get SERVFAIL. Asked: {Dead}:53", Assert.Single(_warnings));
        _time.Advance(TimeSpan.FromMinutes(1));
        await AskAsync(forwarder);
        Assert.Equal(2, _warnings.Count);
    }

    /// <summary>Each server answers with its own address.</summary>
    Task<byte[]> INameServerClient.AskAsync(IPEndPoint server, Query query, CancellationToken cancellationToken)
    {
        if ($"{server.Address}" == Dead) throw new SocketException((int)SocketError.ConnectionRefused);
        var record = query.Type == RecordType.TXT && $"{server.Address}" == Looping ? DnsRecord.Text(query.Name, "mk-dns")
            : DnsRecord.Address(query.Name, server.Address);
        return Task.FromResult(ResponseWriter.Write(query, new Answer(ResponseCode.NoError, [record]), 30, 512));
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Warning;

    void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter) => _warnings.Enqueue(formatter(state, exception));

    private static Task<byte[]> AskAsync(Forwarder forwarder) =>
        forwarder.AskAsync(Query.TryRead(Packets.Query("nas.home.test", RecordType.A), out _)!, default);
}
