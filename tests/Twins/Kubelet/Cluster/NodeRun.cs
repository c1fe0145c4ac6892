using System.Diagnostics;
using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Twins.Tests.Kubelet.Cases;

namespace MiniKube.Twins.Tests.Kubelet.Cluster;

/// <summary>One case on one real node, in a namespace of its own.</summary>
/// <param name="restart">Where the cases that restart the kubelets meet. Null for other cases.</param>
internal sealed class NodeRun(TwinCluster cluster, string node, string ns, Rendezvous? restart) : CaseRun(ns)
{
    private const UnixFileMode Everyone = (UnixFileMode)0b111_111_111;
    private const string NewNamespace = """{"metadata": {"name": "<namespace>", "labels": {"mk.dev/mirror-pods": "true"}}}""";
    private const string CombinedEvents = "(combined from similar events): ";

    /// <summary>Either kubelet records this by chance, when a probe begins just as its container exits.</summary>
    private static readonly Regex ProbeOfExitedContainer = new("probe errored.*(task \\w+ not found|CONTAINER_EXITED|stopped state)");

    private static readonly JsonSerializerOptions Unescaped = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly Stopwatch _clock = new();
    private bool _hasArrived;

    protected override TimeSpan Elapsed => _clock.Elapsed;

    private string Folder => cluster.JournalFolder(Namespace);

    private string Manifest => $"{cluster.ManifestFolder(node)}/{Namespace}.json";

    public async Task<Observation> RunAsync(KubeletCase kubeletCase)
    {
        using var stop = new CancellationTokenSource();
        var watching = Task.CompletedTask;
        try
        {
            await PrepareAsync();
            watching = WatchAsync(stop.Token);
            _clock.Start();
            await TakeStepsAsync(kubeletCase);
            await NoteEventsAsync();
            if (watching.IsCompleted) throw new IOException("The watch of the pods has ended.");
            await CleanUpAsync();
        }
        catch (Exception e) when (e is StatusException or HttpRequestException or IOException)
        {
            // The other node never has this field, so the case cannot agree.
            Seen.Fields[$"fault of the case on {node}"] = e.Message;
        }
        finally
        {
            if (!_hasArrived) restart?.Arrive();
            await stop.CancelAsync();
            await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return Seen;
    }

    protected override async Task<bool> PassUntilAsync(Func<bool> isDone, TimeSpan limit)
    {
        var end = Elapsed + limit;
        while (!isDone())
        {
            if (Elapsed >= end) return false;
            await Task.Delay(TimeSpan.FromMilliseconds(100));
        }

        return true;
    }

    protected override async Task SendAsync(string method, string path, JsonNode? body)
    {
        var answer = JsonNode.Parse((await RequestAsync(method, path, body)).EnsureSuccess().Body)!;
        if (path.EndsWith("/eviction", StringComparison.Ordinal)) answer = await GetAsync("pods/p");
        if (answer["kind"]?.ToString() != "Pod") return;
        answer["metadata"]!.AsObject().Remove("managedFields");
        Seen.Writes.Add(answer.AsObject());
    }

    protected override IReadOnlyList<string> ReadJournal() => File.ReadAllLines($"{Folder}/log");

    protected override async Task TakeOwnStepAsync(CaseStep step)
    {
        var field = string.Create(CultureInfo.InvariantCulture, $"after look{Seen.Outcomes.Count}: {step}");
        switch (step.Verb)
        {
            case "simulate":
                break;
            case "touch":
                await File.WriteAllTextAsync($"{Folder}/{step.Argument}", "");
                break;
            case "remove":
                File.Delete($"{Folder}/{step.Argument}");
                break;
            case "logs":
                var log = await RequestAsync("GET", $"pods/p/log?{step.Argument}");
                Note(field, log.IsSuccess ? Encoding.UTF8.GetString(log.Body) : $"{log.Status}: {JsonNode.Parse(log.Body)!["message"]}");
                break;
            case "note":
                var words = step.Argument.Split(' ');
                Note(field, string.Join(", ", Select(await GetAsync(words[0]), words[1].Split('.')).Select(StatusText.Text)));
                break;
            case "static" when step.Body is null:
                File.Delete(Manifest);
                break;
            case "static":
                await File.WriteAllTextAsync($"{Folder}/manifest", Fill(PodShorthand.Pod(step.Body)));
                File.Move($"{Folder}/manifest", Manifest, overwrite: true);
                break;
            case "kill-sandbox":
                await cluster.KillSandboxAsync(node, Namespace);
                break;
            case "restart-kubelet":
                _hasArrived = true;
                restart!.Arrive();
                await restart.Done;
                break;
            default:
                throw new InvalidDataException($"\"{step.Verb}\" is not a step.");
        }
    }

    private async Task PrepareAsync()
    {
        Directory.CreateDirectory(Folder);
        await File.WriteAllTextAsync($"{Folder}/log", "");
        File.SetUnixFileMode(Folder, Everyone);
        File.SetUnixFileMode($"{Folder}/log", Everyone);
        await SendAsync("POST", "/api/v1/namespaces", JsonNode.Parse(NewNamespace));
        await WaitForObjectAsync("serviceaccounts/default");
        await WaitForObjectAsync("configmaps/kube-root-ca.crt");
    }

    private async Task WaitForObjectAsync(string path)
    {
        for (var tries = 0; tries < 300 && !(await RequestAsync("GET", path)).IsSuccess; tries++)
            await Task.Delay(TimeSpan.FromMilliseconds(200));
    }

    private async Task WatchAsync(CancellationToken cancellationToken)
    {
        using var stream = await cluster.Client.Raw.StreamAsync(HttpMethod.Get, Absolute("pods?watch=1"), null, cancellationToken);
        using var reader = new StreamReader(stream.Body);
        while (await reader.ReadLineAsync(cancellationToken) is { } line)
        {
            var change = JsonNode.Parse(line)!;
            See(change["object"]!, isGone: change["type"]!.ToString() == "DELETED");
        }
    }

    private async Task NoteEventsAsync()
    {
        var events = Select(await GetAsync("events"), ["items"]).Where(e => e["source"]?["component"]?.ToString() == "kubelet");
        foreach (var e in events)
        {
            var message = e["message"]?.ToString().Replace(CombinedEvents, "", StringComparison.Ordinal) ?? "";
            if (ProbeOfExitedContainer.IsMatch(message)) continue;
            NoteEvent($"{e["type"]}", $"{e["reason"]}", e["involvedObject"]!["fieldPath"]?.ToString(), message);
        }
    }

    /// <summary>Frees the node for the next cases. The pod may be gone already.</summary>
    private async Task CleanUpAsync()
    {
        File.Delete(Manifest);
        await RequestAsync("PATCH", "pods/p", JsonNode.Parse("""{"metadata": {"finalizers": null}}"""));
        await RequestAsync("DELETE", "pods", JsonNode.Parse("""{"gracePeriodSeconds": 1}"""));
    }

    /// <summary>The values at a path of member names. The path continues through every item of a list.</summary>
    private static IEnumerable<JsonNode> Select(JsonNode? value, string[] path) => value switch
    {
        null => [],
        JsonArray items => items.SelectMany(item => Select(item, path)),
        _ => path.Length == 0 ? [value] : Select(value[path[0]], path[1..]),
    };

    private async Task<JsonNode> GetAsync(string path) => JsonNode.Parse((await RequestAsync("GET", path)).EnsureSuccess().Body)!;

    private Task<RawResponse> RequestAsync(string method, string path, JsonNode? body = null)
    {
        var bytes = Encoding.UTF8.GetBytes(body is null ? "" : Fill(body));
        var type = method == "PATCH" ? "application/strategic-merge-patch+json" : "application/json";
        return cluster.Client.Raw.SendAsync(new HttpMethod(method), Absolute(path), bytes, body is null ? null : type, null, default);
    }

    private string Absolute(string path) => Fill(path.StartsWith('/') ? path : $"/api/v1/namespaces/<namespace>/{path}");

    private string Fill(JsonNode body) => Fill(body.ToJsonString(Unescaped));

    private string Fill(string text) =>
        new StringBuilder(text).Replace("<namespace>", Namespace).Replace("<node>", node).Replace("<folder>", Folder).ToString();
}
