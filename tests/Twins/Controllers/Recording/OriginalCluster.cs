using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Hosting;
using MiniKube.Twins.Tests.Controllers.Playing;
using MiniKube.Twins.Tests.Controllers.Stories;

namespace MiniKube.Twins.Tests.Controllers.Recording;

/// <summary>
/// The original's controllers on our API server, for many stories at once. A probe keeps changing a ReplicaSet, and measures how long it
/// takes until the controller's answer arrives. A story is at rest if no answer was slow during its step, and its objects have stopped
/// changing.
/// </summary>
internal sealed class OriginalCluster(ControlPlane plane) : IStoryCluster
{
    private static readonly TimeSpan MaxLatency = TimeSpan.FromMilliseconds(800);
    private static readonly TimeSpan MinQuiet = TimeSpan.FromMilliseconds(300);

    private readonly ConcurrentDictionary<(string Plural, string Story), ConcurrentDictionary<string, JsonObject>> _objects = new();
    private readonly ConcurrentDictionary<string, DateTimeOffset> _changed = new();
    private readonly Lock _gate = new();
    private DateTimeOffset _lastSlow;
    private DateTimeOffset? _probeSent;
    private int _probes;

    public DateTimeOffset Now => DateTimeOffset.UtcNow;

    public HttpClient Api { get; } = plane.Connect();

    /// <summary>Plays each story in its own namespace.</summary>
    public static async Task<List<Answer>[]> PlayAsync(string peer, IReadOnlyList<Story> stories)
    {
        using var plane = new ControlPlane();
        var cluster = new OriginalCluster(plane);
        using var api = cluster.Api;
        await using var metrics = await FakeApi.StartAsync(listen => listen.UseHttps(plane.Certificate));
        metrics.Handler = (http, _) => MetricsApi.Answer(cluster, http.Request.Path) is { } answer
            ? FakeApi.JsonAsync(http, answer)
            : FakeApi.StatusAsync(http, 404, "NotFound", "not found");
        plane.StartApiServer();
        await cluster.UntilAsync(() => cluster.ServesAsync("/api/v1/namespaces/kube-node-lease"));
        await cluster.RegisterMetricsAsync(metrics.Port);
        await cluster.SetUpAsync(Manifests.Node(Story.SharedNode, Story.SharedNode));
        await cluster.SetUpAsync(Request.Create("replicasets", new
        {
            metadata = Manifests.Metadata,
            spec = new { replicas = 0, selector = Manifests.Selector, template = Manifests.Template(new PodOptions()) },
        }));
        plane.StartControllerManager(peer);
        using var stop = new CancellationTokenSource();
        var background = Task.WhenAny([.. Observer.Resources.Append("events").Append("namespaces")
            .Select(plural => cluster.WatchAsync(plural, stop.Token)), cluster.ProbeAsync(stop.Token)]);
        var playing = cluster.PlayAllAsync(stories);
        if (await Task.WhenAny(playing, background) == background) await await background;
        await stop.CancelAsync();
        return await playing;
    }

    public IReadOnlyList<JsonObject> Objects(string plural, string ns) => [.. _objects.GetValueOrDefault((plural, ns))?.Values ?? []];

    public Task WaitUntilAsync(DateTimeOffset time) => Task.Delay(TimeSpan.FromTicks(Math.Max(0, (time - Now).Ticks)));

    public bool IsAtRest(string ns, DateTimeOffset since)
    {
        lock (_gate)
        {
            var hasKeptUp = _lastSlow < since && !(Now - _probeSent > MaxLatency);
            return hasKeptUp && Now - _changed.GetValueOrDefault(ns) > MinQuiet;
        }
    }

    private async Task<List<Answer>[]> PlayAllAsync(IReadOnlyList<Story> stories)
    {
        await UntilAsync(() => Task.FromResult(Volatile.Read(ref _probes) > 10));
        var first = DateTimeOffset.FromUnixTimeSeconds(Now.ToUnixTimeSeconds() + 1);
        var firstForCronJobs = first.AddSeconds((Story.FirstSecond - first.Second + 60) % 60);
        var unfinished = stories.Count;
        return await Task.WhenAll(stories.Select(async (story, i) =>
        {
            // The stories are spread over the tick. They begin early in a second, because timestamps are rounded down.
            var second = story.Family == "cronjob" ? firstForCronJobs : first.AddSeconds(i % 18);
            var player = new Player(this, $"story{story.Seed}run{i}", second.AddMilliseconds(20 + (i * 37 % 580)));
            var answers = await player.PlayAsync(story);
            // Its nodes keep reporting, because their loss would only add to the load.
            Interlocked.Decrement(ref unfinished);
            while (Volatile.Read(ref unfinished) > 0) await player.PassTickAsync();
            return answers;
        }));
    }

    private async Task RegisterMetricsAsync(int port)
    {
        await UntilAsync(() => ServesAsync("/api/v1/namespaces/default"));
        await this.SetUpAsync(Request.Create("services",
            new { metadata = new { name = "metrics" }, spec = new { type = "ExternalName", externalName = "127.0.0.1" } }));
        foreach (var group in (string[])[MetricsApi.PodGroup, MetricsApi.ExternalGroup])
        {
            var service = new { @namespace = "default", name = "metrics", port };
            var spec =
                new { group, version = "v1beta1", groupPriorityMinimum = 9, versionPriority = 9, insecureSkipTLSVerify = true, service };
            await this.SetUpAsync(Request.Create("apiservices", new { metadata = new { name = $"v1beta1.{group}" }, spec }));
            await UntilAsync(() => ServesAsync($"/apis/{group}/v1beta1"));
        }
    }

    private async Task<bool> ServesAsync(string path)
    {
        try
        {
            using var response = await Api.GetAsync(path);
            return response.StatusCode == HttpStatusCode.OK;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    private async Task UntilAsync(Func<Task<bool>> condition)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        while (!await condition())
        {
            plane.CheckProcesses();
            await Task.Delay(20, limit.Token);
        }
    }

    private async Task ProbeAsync(CancellationToken cancellationToken)
    {
        for (var probe = 1; ; probe++)
        {
            var sent = Now;
            lock (_gate) _probeSent = sent;
            if (probe % 5 == 0) await this.RenewLeaseAsync(Story.SharedNode);
            await this.SetUpAsync(Manifests.Spec("replicasets", new { minReadySeconds = probe }));
            await UntilAsync(() =>
                Task.FromResult(Objects("replicasets", "default").Any(set => (long?)set["status"]?["observedGeneration"] > probe)));
            lock (_gate)
            {
                if (Now - sent > MaxLatency) _lastSlow = Now;
                (_probeSent, _probes) = (null, probe);
            }

            await Task.Delay(300, cancellationToken);
        }
    }

    private async Task WatchAsync(string plural, CancellationToken cancellationToken)
    {
        var path = $"{Request.Root(plural)}/{plural}?watch=1&timeoutSeconds=3600";
        using var reader = new StreamReader(await Api.GetStreamAsync(path, cancellationToken));
        while (await reader.ReadLineAsync(cancellationToken) is { } line)
        {
            var change = JsonNode.Parse(line)!;
            var o = change["object"]!.AsObject();
            var story = StoryClusters.StoryOf(o);
            var objects = _objects.GetOrAdd((plural, story), _ => new ConcurrentDictionary<string, JsonObject>());
            var uid = (string)o["metadata"]!["uid"]!;
            if ((string?)change["type"] == "DELETED") objects.TryRemove(uid, out _);
            else objects[uid] = o;
            // Events repeat while a controller retries.
            if (plural != "events") _changed[story] = Now;
        }

        throw new InvalidOperationException($"The watch of {plural} has ended.");
    }
}
