using System.Net;
using System.Threading.Channels;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Controllers.Tests;

/// <summary>The key "a" has created a pod whose event is held back.</summary>
public sealed class OwnWritesTests : IAsyncLifetime
{
    private readonly InMemoryApi _api = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Channel<string> _enqueued = Channel.CreateUnbounded<string>();
    private readonly MetricRegistry _metrics = new();
    private readonly FakeTimeProvider _time = new();
    private readonly Restorable _store;
    private readonly KubeClient _client;
    private readonly InformerFactory _informers;
    private readonly OwnWrites _writes;
    private Task _running = Task.CompletedTask;

    public OwnWritesTests()
    {
        _store = new Restorable { InnerHandler = _api };
        _client = InMemoryApi.Client("controller", _store);
        _informers = new InformerFactory(_api.Client("informers"), NullLoggerFactory.Instance, TimeProvider.System);
        _writes = new OwnWrites(_client, key => _enqueued.Writer.TryWrite(key), _metrics.Counter("skips_total", "", "group", "resource"));
        _writes.Track(_informers.For<Pod>());
    }

    public async ValueTask InitializeAsync()
    {
        _running = Task.WhenAll(_informers.RunAsync(_stop.Token), _writes.RunAsync(_time, NullLogger.Instance, _stop.Token));
        await _informers.WaitForSyncAsync(_stop.Token);
        _api.Lagging = "pods";
        var pod = new Pod { Metadata = new() { Namespace = "default", Name = "a" } };
        await _writes.TryReconcileAsync("a", (_, stop) => _client.Resource<Pod>().CreateAsync(pod, stop), _stop.Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await _client.DisposeAsync();
        _stop.Dispose();
        _store.Dispose();
        _api.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_key_is_skipped_until_an_event_or_a_list_shows_its_write(bool isEventLost)
    {
        Assert.False(await RunsAsync("a"));
        Assert.True(await RunsAsync("b"));
        Assert.Contains("skips_total{group=\"\",resource=\"pods\"} 1", _metrics.Render().Split('\n'));

        if (isEventLost) _api.LoseEvents();
        else _api.Lagging = null;

        Assert.Equal("a", await _enqueued.Reader.ReadAsync());
        Assert.NotNull(_informers.For<Pod>().Lister.Get("default/a"));
        Assert.True(await RunsAsync("a"));
    }

    [Fact]
    public async Task A_bookmark_ends_the_wait_too()
    {
        Assert.False(await RunsAsync("a"));

        ((IReflectorSink<Pod>)_informers.For<Pod>()).Reached("100");

        Assert.Equal("a", await _enqueued.Reader.ReadAsync());
    }

    [Fact]
    public async Task Time_alone_does_not_end_the_wait_but_a_restore_of_the_store_does()
    {
        Assert.False(await RunsAsync("a"));
        await PassTimeUntilAsync(() => _store.Lists > 40);
        Assert.False(await RunsAsync("a"));

        _store.IsRestored = true;

        await PassTimeUntilAsync(() => _enqueued.Reader.Count > 0);
        Assert.True(await RunsAsync("a"));
    }

    private Task<bool> RunsAsync(string key) => _writes.TryReconcileAsync(key, (_, _) => Task.CompletedTask, _stop.Token);

    private async Task PassTimeUntilAsync(Func<bool> condition)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        while (!condition())
        {
            _time.Advance(OwnWrites.CheckPeriod);
            await Task.Delay(1, limit.Token);
        }
    }

    /// <summary>After a restore, lists show the revision before the write.</summary>
    private sealed class Restorable : DelegatingHandler
    {
        private const string OldList = """{"metadata":{"resourceVersion":"1"},"items":[]}""";

        public bool IsRestored { get; set; }

        public int Lists { get; private set; }

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.Method == HttpMethod.Get) Lists++;
            return IsRestored
                ? new HttpResponseMessage(HttpStatusCode.OK) { Content = new StringContent(OldList) }
                : await base.SendAsync(request, cancellationToken);
        }
    }
}
