using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.ControllerManager;
using MiniKube.ControlPlane.ControllerManager.Composition;
using MiniKube.ControlPlane.ControllerManager.Tuning;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Twins.Tests.Controllers.Playing;
using MiniKube.Twins.Tests.Controllers.Stories;

namespace MiniKube.Twins.Tests.Controllers.Replaying;

/// <summary>
/// Our controllers for one story. The process has one worker thread, and no real timers or sockets. So the controllers are at rest when
/// the thread pool has no work, and a story takes the same course however busy the machine is.
/// </summary>
internal sealed class ReplayedCluster : IStoryCluster, IDisposable
{
    private const int MaxTurns = 100_000;

    private static readonly DateTimeOffset Start = new(2030, 3, 3, 12, 0, Story.FirstSecond, 100, TimeSpan.Zero);

    private static readonly ControllerManagerOptions Options = new()
    {
        NodeMonitorGracePeriod = TimeSpan.FromSeconds(StoryClusters.NodeGraceSeconds),
        NodeEvictionRate = StoryClusters.NodeEvictionRate,
        Autoscaler = new AutoscalerFlags
        {
            SyncPeriod = TimeSpan.FromSeconds(StoryClusters.AutoscalerPeriodSeconds),
            DownscaleStabilization = TimeSpan.FromSeconds(StoryClusters.StabilizationSeconds),
        },
    };

    private readonly StoryClock _clock = new(Start.AddSeconds(-2.5));
    private readonly Story _story;
    private readonly StoryStore _store;
    private readonly StoryApi _api;
    private DateTimeOffset _nextHeartbeat;

    private ReplayedCluster(Story story, Action<string>? log)
    {
        _story = story;
        _store = new StoryStore(_clock);
        _api = new StoryApi(_store, path => MetricsApi.Answer(this, path), log is null ? null : line => log($"{Elapsed,7:0.000} {line}"));
        Api = new HttpClient(_api) { BaseAddress = new Uri("http://cluster"), Timeout = Timeout.InfiniteTimeSpan };
    }

    public DateTimeOffset Now => _clock.GetUtcNow();

    public HttpClient Api { get; }

    private double Elapsed => (_clock.GetTimestamp() - Start.UtcTicks) / (double)TimeSpan.TicksPerSecond;

    /// <summary>Call this before the process first uses the thread pool.</summary>
    public static void LimitThreadPool()
    {
        if (!ThreadPool.SetMinThreads(1, 1) || !ThreadPool.SetMaxThreads(1, 1))
            throw new InvalidOperationException("The thread pool cannot be limited to one thread.");
    }

    /// <param name="log">Receives a line for each write.</param>
    public static Task<List<Answer>> PlayAsync(Story story, Action<string>? log) =>
        Task.Run(async () =>
        {
            using var cluster = new ReplayedCluster(story, log);
            return await cluster.RunAsync();
        });

    public void Dispose()
    {
        Api.Dispose();
        _api.Dispose();
    }

    public IReadOnlyList<JsonObject> Objects(string plural, string ns) =>
        [.. _store.Documents(plural).Where(o => StoryClusters.StoryOf(o) == ns)];

    public async Task WaitUntilAsync(DateTimeOffset time)
    {
        if (Now >= _nextHeartbeat)
        {
            _nextHeartbeat = Now + Story.Tick;
            await this.RenewLeaseAsync(Story.SharedNode);
        }

        do await RunUntilIdleAsync();
        while (_clock.FireNext(time));
    }

    public bool IsAtRest(string ns, DateTimeOffset since) => true;

    private async Task RunUntilIdleAsync()
    {
        for (var turns = 0; ThreadPool.PendingWorkItemCount > 0; turns++)
        {
            if (turns == MaxTurns) throw new InvalidOperationException($"The controllers do not come to rest in story {_story.Seed}.");
            await Task.Yield();
        }
    }

    private async Task<List<Answer>> RunAsync()
    {
        await this.SetUpAsync(Manifests.Node(Story.SharedNode, Story.SharedNode));
        await using var client = Connect("informers");
        var informers = new InformerFactory(client, NullLoggerFactory.Instance, _clock, KeptPods.Reader);
        await using var context = new ControllerContext(informers, Connect, new MetricRegistry(), _clock, NullLoggerFactory.Instance)
        {
            Policy = Options.Process.Policy,
        };
        using var stop = new CancellationTokenSource();
        var running = context.RunAsync(ControllerTable.For(Options).Where(c => StoryClusters.Controllers.Contains(c.Name)), stop.Token);
        try
        {
            return await new Player(this, $"story{_story.Seed}run0", Start).PlayAsync(_story);
        }
        finally
        {
            await stop.CancelAsync();
            _api.EndWatches();
            await running;
        }
    }

    private KubeClient Connect(string name) => KubeClient.FromConfig(new ClientConfig { Server = Api.BaseAddress! },
        new KubeClientOptions { Handler = _api, UserAgent = name, TimeProvider = _clock, Timeout = Timeout.InfiniteTimeSpan });
}
