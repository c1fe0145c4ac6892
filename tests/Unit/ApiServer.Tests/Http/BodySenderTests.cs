using System.IO.Pipelines;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Http;
using MiniKube.ControlPlane.ApiServer.Http.Discovery;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Hosting.Release;

namespace MiniKube.ApiServer.Tests.Http;

/// <summary>An answer of one megabyte, and a client that reads when the test does.</summary>
public sealed class BodySenderTests : IHttpResponseBodyFeature, IHttpRequestLifetimeFeature
{
    private const int Length = 1024 * 1024;
    private readonly FakeTimeProvider _time = new();
    private readonly DefaultHttpContext _http = new();
    private readonly TaskCompletionSource _aborted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Pipe _answer = new(new PipeOptions(
        readerScheduler: PipeScheduler.Inline, writerScheduler: PipeScheduler.Inline, pauseWriterThreshold: 1, resumeWriterThreshold: 1,
        useSynchronizationContext: false));

    public BodySenderTests()
    {
        _http.Features.Set<IHttpResponseBodyFeature>(this);
        _http.Features.Set<IHttpRequestLifetimeFeature>(this);
        _http.Features.Set(new BodySender(_time));
    }

    public Stream Stream => _answer.Writer.AsStream();

    public PipeWriter Writer => _answer.Writer;

    public CancellationToken RequestAborted { get; set; }

    public static TheoryData<Func<HttpContext, Task>> Answers => new()
    {
        http => new StaticDocument(new byte[Length], "application/json").WriteAsync(http),
        http => BodyWriter.WriteAsync(http, 200, new ResponseFormat(false, ObjectForm.Full, false),
            new byte[Length - "\n".Length]).AsTask(),
    };

    private static StoredObject Large { get; } =
        new()
        {
            Namespace = "default",
            Name = "a",
            Key = "default/a",
            ResourceVersion = 1,
            Labels = new Dictionary<string, string>(),
            Fields = [],
            Json = new byte[Length],
        };

    [Theory]
    [MemberData(nameof(Answers))]
    public Task WhoDoesNotReadHoldsOnePieceAndIsCutOff(Func<HttpContext, Task> write) => AssertCutOffAsync(write(_http));

    [Fact]
    public Task Token_keys_that_are_not_read_are_cut_off()
    {
        _http.Request.Path = "/openid/v1/jwks";
        return AssertCutOffAsync(new TokenKeysHandler(new(), "10.0.0.1:6443").TryHandleAsync(_http).AsTask());
    }

    [Fact]
    public Task A_health_report_that_is_not_read_is_cut_off()
    {
        _http.Request.Path = "/healthz";
        return AssertCutOffAsync(new PathRequests(new(), new(KubernetesVersion.Number), [], null!, null!)
            .TryHealthOrVersionAsync(_http).AsTask());
    }

    [Fact]
    public Task AWatchThatIsNotReadEndsToo()
    {
        RequestContext context = Requests.Context(new InMemoryObjects(), "", "configmaps", "watch");
        var watch = new WatchStream(new ApiRequest(_http, default, context, []), default);

        return AssertCutOffAsync(watch.WriteAsync(new WatchItem(WatchItemType.Added, Large, 1)).AsTask());
    }

    [Fact]
    public async Task A_watch_buffers_no_events_after_a_disconnect()
    {
        RequestContext context = Requests.Context(new InMemoryObjects(), "", "configmaps", "watch");
        var watch = new WatchStream(new ApiRequest(_http, default, context, []), default);
        var item = new WatchItem(WatchItemType.Added, Storage.StoredObjects.ConfigMap("default", "a"), 1);
        RequestAborted = new CancellationToken(canceled: true);

        await Assert.ThrowsAsync<OperationCanceledException>(() => watch.WriteAsync(item).AsTask());

        Assert.Equal(0, Writer.UnflushedBytes);
    }

    [Fact]
    public async Task A_watch_over_HTTP_1_sends_an_event_that_is_larger_than_the_reserved_buffer()
    {
        RequestContext context = Requests.Context(new InMemoryObjects(), "", "configmaps", "watch");
        string json = $"\"{new string('x', 9000)}\"";
        var served = new StoredObject
        {
            Namespace = "default",
            Name = "a",
            Key = "default/a",
            ResourceVersion = 1,
            Labels = Large.Labels,
            Fields = [],
            Json = Encoding.UTF8.GetBytes(json),
        };
        await using var server = await LoopbackServer.StartAsync(async http =>
        {
            var watch = new WatchStream(new ApiRequest(http, default, context, []), default);
            await watch.FlushAsync();
            BodySender.Reserve(http.Response.BodyWriter, 7000);
            await watch.WriteAsync(new WatchItem(WatchItemType.Added, served, 1));
            await watch.FlushAsync();
        });
        using var client = new HttpClient();

        Assert.Equal($"{{\"type\":\"ADDED\",\"object\":{json}}}\n", await client.GetStringAsync(server.Address));
    }

    [Theory]
    [MemberData(nameof(Answers))]
    public async Task WhoReadsSlowlyGetsEverything(Func<HttpContext, Task> write)
    {
        Task answer = write(_http);
        long received = 0;
        while (received < Length)
        {
            _time.Advance(ApiLimits.AnswerGrace / 2);
            ReadResult piece = await _answer.Reader.ReadAsync();
            received += piece.Buffer.Length;
            _answer.Reader.AdvanceTo(piece.Buffer.End);
        }

        await answer.WaitAsync(TimeSpan.FromMinutes(5));
        Assert.Equal(Length, received);
    }

    void IHttpRequestLifetimeFeature.Abort() => _aborted.SetResult();

    public void DisableBuffering()
    {
    }

    public Task StartAsync(CancellationToken cancellationToken = default) => Task.CompletedTask;

    public Task SendFileAsync(string path, long offset, long? count, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    public Task CompleteAsync() => Task.CompletedTask;

    private async Task AssertCutOffAsync(Task answer)
    {
        ReadResult unread = await _answer.Reader.ReadAsync();
        Assert.InRange(unread.Buffer.Length, 1, BodySender.PieceBytes + 100);
        Assert.False(answer.IsCompleted);

        _time.Advance(ApiLimits.AnswerGrace);

        await _aborted.Task.WaitAsync(TimeSpan.FromMinutes(5));
        Assert.False(answer.IsCompleted, "the request has ended while it was still being written");
        _answer.Writer.CancelPendingFlush();
        await Assert.ThrowsAsync<ConnectionAbortedException>(() => answer.WaitAsync(TimeSpan.FromMinutes(5)));
    }
}
