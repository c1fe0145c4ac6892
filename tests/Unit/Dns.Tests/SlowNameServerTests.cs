using System.Net;
using System.Threading.Channels;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Addons.Dns.Forwarding;
using MiniKube.Addons.Dns.Wire;

namespace MiniKube.Dns.Tests;

/// <summary>The tests decide when time passes, and when each query gets its response.</summary>
public sealed class SlowNameServerTests : INameServerClient
{
    private static readonly IPEndPoint First = new(IPAddress.Parse("192.0.2.1"), 53);
    private static readonly IPEndPoint Second = new(IPAddress.Parse("192.0.2.2"), 53);
    private static readonly Query Example = Query.TryRead(Packets.Query("www.example.com", RecordType.A), out _)!;

    private readonly FakeTimeProvider _time = new();
    private readonly Channel<Attempt> _attempts = Channel.CreateUnbounded<Attempt>();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_slow_server_is_not_abandoned_when_the_next_one_is_asked(bool nextOneFails)
    {
        using var forwarder = new Forwarder([First, Second], this, _time, NullLogger.Instance);
        var response = forwarder.AskAsync(Example, CancellationToken.None);
        var slow = await NextAttemptAsync();
        _time.Advance(TimeSpan.FromSeconds(9));
        var next = await NextAttemptAsync();
        Assert.Equal(Second, next.Server);

        if (nextOneFails)
        {
            next.Respond(ResponseCode.Refused);
        }

        slow.Respond(ResponseCode.NXDomain);

        Assert.Equal(ResponseCode.NXDomain, ResponseReader.Code(await response));
    }

    [Fact]
    public async Task A_lost_query_is_repeated()
    {
        using var forwarder = new Forwarder([First], this, _time, NullLogger.Instance);
        var response = forwarder.AskAsync(Example, CancellationToken.None);
        var lost = await NextAttemptAsync();
        _time.Advance(TimeSpan.FromSeconds(2));

        (await NextAttemptAsync()).Respond(ResponseCode.NXDomain);

        Assert.Equal(ResponseCode.NXDomain, ResponseReader.Code(await response));
        Assert.True(lost.Token.IsCancellationRequested);
    }

    [Fact]
    public async Task A_silent_server_fails_the_query_at_its_deadline_and_is_then_asked_last()
    {
        using var forwarder = new Forwarder([First, Second], this, _time, NullLogger.Instance);
        var response = forwarder.AskAsync(Example, CancellationToken.None);
        await NextAttemptAsync();
        _time.Advance(TimeSpan.FromSeconds(2));
        (await NextAttemptAsync()).Respond(ResponseCode.ServFail);
        _time.Advance(TimeSpan.FromSeconds(8));
        Assert.Equal(ResponseCode.ServFail, ResponseReader.Code(await response));

        response = forwarder.AskAsync(Example, CancellationToken.None);
        var attempt = await NextAttemptAsync();
        attempt.Respond(ResponseCode.NXDomain);

        Assert.Equal(Second, attempt.Server);
        Assert.Equal(ResponseCode.NXDomain, ResponseReader.Code(await response));
    }

    Task<byte[]> INameServerClient.AskAsync(IPEndPoint server, Query query, CancellationToken cancellationToken)
    {
        var attempt = new Attempt(server, new TaskCompletionSource<byte[]>(), cancellationToken);
        _attempts.Writer.TryWrite(attempt);
        return attempt.Response.Task.WaitAsync(cancellationToken);
    }

    private async Task<Attempt> NextAttemptAsync()
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        return await _attempts.Reader.ReadAsync(limit.Token);
    }

    private sealed record Attempt(IPEndPoint Server, TaskCompletionSource<byte[]> Response, CancellationToken Token)
    {
        public void Respond(ResponseCode code) => Response.SetResult(ResponseWriter.Empty(Example, code));
    }
}
