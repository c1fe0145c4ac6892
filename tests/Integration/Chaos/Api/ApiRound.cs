using MiniKube.Fakes.Histories.Accounts;
using MiniKube.Fakes.Histories.Watches;
using MiniKube.Integration.Tests.Chaos.Members;
using MiniKube.Machinery.Histories.Linearizability;
using MiniKube.Machinery.Histories.Objects;

namespace MiniKube.Integration.Tests.Chaos.Api;

/// <summary>Runs clients in a namespace of their own during faults, and then checks what they saw.</summary>
internal sealed class ApiRound(ApiCluster cluster, int seed)
{
    private const int ObjectClients = 6;
    private const int ListClients = 2;
    private const int Watchers = 6;
    private const int FaultCount = 3;

    private static readonly TimeSpan Struck = TimeSpan.FromSeconds(1.2);
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private readonly ApiRecorder _recorder = new();
    private readonly Random _random = new(seed);
    private readonly List<string> _notes = [];
    private readonly List<ApiCaller> _callers = [];

    /// <summary>A summary of the round.</summary>
    public override string ToString() => $"{string.Join(", ", _notes)}\n{_recorder}";

    /// <summary>Everything that the clients saw, one line each.</summary>
    public IEnumerable<string> History => _recorder.Operations.Select(o => o.ToString());

    /// <returns>All errors, one line each.</returns>
    public async Task<IReadOnlyList<string>> RunAsync()
    {
        var ns = $"round-{seed}";
        var admin = Caller("admin");
        var first = await CreateAsync(admin, "/api/v1/namespaces", ns,
            $$$"""{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"{{{ns}}}"}}""");
        await StoreAccount.CompactAsync(await StoreLeaderAsync(), first);
        using var stop = new CancellationTokenSource();
        using var stopWatching = new CancellationTokenSource();
        WatchingClient[] watchers = [.. Enumerable.Range(0,
            Watchers).Select(i => new WatchingClient(Caller($"w{i}"), ns, i % 3 == 2, Next()))];
        var watching = Task.WhenAll(watchers.Select(w => w.RunAsync(stopWatching.Token)));
        var working = Task.WhenAll(Clients(ns, first).Select(run => run(stop.Token)));
        try
        {
            foreach (var fault in Faults()) await StrikeAsync(fault);
            await stop.CancelAsync();
            await working;
            await cluster.HealAsync();
            await new ListClient(admin, ns, first, Next()).NewestAsync();
            var last = await CreateAsync(admin, ApiObjects.Path(ns), "last", ApiObjects.New("last", "on", "x", "last", held: false).Json);
            await WaitForAsync(watchers, last);
            await stopWatching.CancelAsync();
            await watching;
            return [.. Judge(await StoreAccount.ReadAsync(await StoreLeaderAsync(), ns, first, last))];
        }
        finally
        {
            await stop.CancelAsync();
            await stopWatching.CancelAsync();
            await Task.WhenAll(working, watching).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (var caller in _callers) caller.Dispose();
        }
    }

    private IEnumerable<Func<CancellationToken, Task>> Clients(string ns, long first)
    {
        var names = new ObjectNames(ns);
        for (var i = 0; i < ObjectClients; i++) yield return new ObjectClient(Caller($"c{i}"), names, $"c{i}", Next()).RunAsync;
        for (var i = 0; i < ListClients; i++) yield return new ListClient(Caller($"l{i}"), ns, first, Next()).RunAsync;
    }

    private ApiFault[] Faults()
    {
        ApiFault[] faults = [.. ApiFault.All];
        _random.Shuffle(faults);
        return faults[..FaultCount];
    }

    private async Task StrikeAsync(ApiFault fault)
    {
        await Task.Delay(Calm);
        _notes.Add($"{fault}: {await fault.StrikeAsync(cluster, _random)}");
        await Task.Delay(Struck);
        await cluster.HealAsync();
        await Task.Delay(Calm);
    }

    /// <summary>Creates an object, retrying until it succeeds, and returns its revision.</summary>
    private static async Task<long> CreateAsync(ApiCaller admin, string path, string name, string json)
    {
        using var patience = new CancellationTokenSource(Patience);
        while (true)
        {
            await admin.SendAsync(HttpMethod.Post, path, json);
            if (await admin.SendAsync(HttpMethod.Get, $"{path}/{name}") is { Code: 200 } reply) return reply.Revision!.Value;
            await Task.Delay(100, patience.Token);
        }
    }

    private static async Task WaitForAsync(WatchingClient[] watchers, long revision)
    {
        using var patience = new CancellationTokenSource(Patience);
        while (watchers.Any(w => w.Bookmark < revision))
        {
            if (patience.IsCancellationRequested)
                throw new TimeoutException($"watchers are at {string.Join(", ", watchers.Select(w => w.Bookmark))}, not at {revision}");
            await Task.Delay(50);
        }
    }

    private IEnumerable<string> Judge(ObjectAccount account)
    {
        foreach (var problem in _recorder.Problems.Concat(account.Check(_recorder.Lists, _recorder.Operations)).Concat(
            _recorder.OldReads.Select(r => account.Check(r)).OfType<string>()))
            yield return problem;
        var (all, selected) = (account.Events(_ => true), account.Events(o => o[ApiObjects.Flag] == "on"));
        foreach (var problem in _recorder.Watches.SelectMany(w => WatchChecker.Check(w.Watch, w.IsSelective ? selected : all)))
            yield return problem;
        foreach (var (key, verdict) in ObjectHistories.Check(_recorder.Operations.Where(account.MayHaveHappened)))
        {
            if (verdict.Judgement != Judgement.Linearizable) yield return $"{key}: {verdict}";
        }
    }

    private async Task<ChaosMember> StoreLeaderAsync() => await cluster.Store.LeaderAsync() ?? cluster.Store.Seated[0];

    private ApiCaller Caller(string name)
    {
        _callers.Add(new ApiCaller(name, cluster, _recorder, Next()));
        return _callers[^1];
    }

    private Random Next() => new(_random.Next());
}
