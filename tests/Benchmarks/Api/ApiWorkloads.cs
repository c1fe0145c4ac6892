using System.Text.RegularExpressions;

namespace MiniKube.Benchmarks.Api;

/// <summary>The rows of a warm server with small pods, and those of CustomResourceDefinitions.</summary>
internal sealed partial class ApiWorkloads(ApiLoad load)
{
    private const int Clients = ApiLoad.Clients;
    private const int ListedPods = 5000;
    private const int Definitions = 1000;
    private const string Listed = "/api/v1/namespaces/listed/pods";
    private const string Selected = $"{Listed}?labelSelector=group%3Dg7";
    private const string Created = "/api/v1/namespaces/created/pods";

    private readonly MeasuredServer _server = load.Server;

    public async IAsyncEnumerable<ApiResult[]> OfPodsAsync()
    {
        await _server.StartAsync();
        yield return [new("ready after a restart", await _server.StartAsync(), "s")];
        foreach (var ns in (string[])["listed", "created"]) await load.CreateNamespaceAsync(ns);
        await ApiLoad.EachAsync(ListedPods, i => _server.SendAsync(HttpMethod.Post, Listed, Pod(i)));
        var watches = new WatchWorkload(load, Listed, stamp => StampAsync(0, stamp));
        (string Row, Func<Task<ApiResult[]>> Round)[] rows =
        [
            ("get", Rate("get", Clients, i => _server.SendAsync(HttpMethod.Get, $"{Listed}/p{i % ListedPods}"))),
            ("list", Rate("list of 5,000", 2, _ => _server.SendAsync(HttpMethod.Get, Listed))),
            ("selector", Rate("list by selector", 4, _ => _server.SendAsync(HttpMethod.Get, Selected))),
            ("pages", Rate("list in pages of 500", 2, _ => PagesAsync())),
            ("patch", Rate("patch", Clients, i => StampAsync(i % ListedPods, i))),
            ("watch", () => watches.RoundAsync(protobuf: false)),
            ("watch-protobuf", () => watches.RoundAsync(protobuf: true)),
        ];
        foreach (var (row, round) in rows)
            await foreach (var turn in load.RoundsAsync(row, round)) yield return turn;
        yield return [new("memory with 5,000 pods, under load", _server.ResidentMegabytes, "MB")];
        var create = Rate("create", Clients, i => _server.SendAsync(HttpMethod.Post, Created, Pod(i)));
        await foreach (var turn in load.RoundsAsync("create", create)) yield return turn;
    }

    /// <summary>Compares two processes that have just started, so that no garbage counts.</summary>
    public async IAsyncEnumerable<ApiResult[]> OfDefinitionsAsync()
    {
        await _server.StartAsync();
        await _server.StartAsync();
        var without = _server.ResidentMegabytes;
        const string Path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
        await ApiLoad.EachAsync(Definitions, i => _server.SendAsync(HttpMethod.Post, Path, Definition(i)));
        await ApiLoad.EachAsync(Definitions, i => _server.WaitAsync($"/apis/g{i}.example.com/v1"));
        var seconds = await _server.StartAsync($"/apis/g{Definitions - 1}.example.com/v1/things");
        var added = _server.ResidentMegabytes - without;
        await _server.StopAsync(); // kube-apiserver would stay busy during the next server's turn
        yield return [new("memory of 1,000 CRDs", added, "MB"), new("ready after a restart with 1,000 CRDs", seconds, "s")];
    }

    private static string Pod(int number) => $$$"""
        {"apiVersion":"v1","kind":"Pod","metadata":{"name":"p{{{number}}}","labels":{"app":"web","group":"g{{{number % 100}}}"}},
         "spec":{"containers":[{"name":"web","image":"web:1","ports":[{"containerPort":80}],"env":[{"name":"MODE","value":"benchmark"}],
          "resources":{"requests":{"cpu":"100m","memory":"64Mi"} } }]}}
        """;

    private static string Definition(int number) => $$$"""
        {"apiVersion":"apiextensions.k8s.io/v1","kind":"CustomResourceDefinition","metadata":{"name":"things.g{{{number}}}.example.com"},
         "spec":{"group":"g{{{number}}}.example.com","scope":"Namespaced","names":{"plural":"things","kind":"Thing"},
          "versions":[{"name":"v1","served":true,"storage":true,"schema":{"openAPIV3Schema":{"type":"object","properties":{
           "spec":{"type":"object","properties":{"size":{"type":"integer","minimum":1},"image":{"type":"string"} } } } } } }]}}
        """;

    [GeneratedRegex("\"continue\":\"([^\"]+)\"")]
    private static partial Regex ContinueToken();

    private Func<Task<ApiResult[]>> Rate(string name, int clients, Func<int, Task> request) =>
        () => load.RateAsync($"{name}, JSON", clients, ApiResult.UsualGoal, request);

    private Task<string> StampAsync(int pod, long stamp) =>
        _server.SendAsync(HttpMethod.Patch, $"{Listed}/p{pod}", $$"""{"metadata":{"annotations":{"stamp":"{{stamp}}"} } }""");

    private async Task PagesAsync()
    {
        for (var next = ""; ContinueToken().Match(await _server.SendAsync(HttpMethod.Get, $"{Listed}?limit=500&continue={next}"))
            is { Success: true } token;)
            next = Uri.EscapeDataString(token.Groups[1].Value);
    }
}
