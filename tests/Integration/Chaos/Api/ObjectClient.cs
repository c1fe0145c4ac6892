using System.Text.Json.Nodes;
using MiniKube.Fakes.Histories.Accounts;
using MiniKube.Machinery.Histories.Objects;

namespace MiniKube.Integration.Tests.Chaos.Api;

/// <summary>Creates, reads, updates, patches, applies and deletes a few objects that all clients share.</summary>
/// <param name="field">The member of data that only this client sets.</param>
internal sealed class ObjectClient(ApiCaller caller, ObjectNames names, string field, Random random)
{
    private const string MergePatch = "application/merge-patch+json";
    private const string StrategicPatch = "application/strategic-merge-patch+json";
    private const string JsonPatch = "application/json-patch+json";
    private const string ApplyPatch = "application/apply-patch+yaml";

    private readonly Dictionary<string, Precondition> _lastSeen = new(StringComparer.Ordinal);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested) await NextAsync(names.Any(random));
    }

    public Task ReadAsync(string name) => CallAsync(HttpMethod.Get, name, "get", ObjectRules.Read);

    private Task NextAsync(string name) => random.Next(100) switch
    {
        < 10 => CreateAsync(name),
        < 30 => ToggleAsync(name),
        < 40 => ReadAsync(name),
        < 48 => ReplaceAsync(name),
        < 56 => SetAsync(name, MergePatch),
        < 64 => SetAsync(name, StrategicPatch),
        < 72 => SwapAsync(name),
        < 80 => ApplyAsync(name),
        < 84 => CallAsync(HttpMethod.Patch, name, "release", ObjectRules.Release, """{"metadata":{"finalizers":null}}""", MergePatch),
        < 89 => DeleteAsync(name),
        < 95 => DryRunAsync(name),
        _ => OldReadAsync(name),
    };

    private Task CreateAsync(string name)
    {
        var (json, state) = ApiObjects.New(name, Either(), field, caller.Recorder.NextValue(), held: random.Next(4) == 0);
        return CallAsync(HttpMethod.Post, name, $"create {state}", ObjectRules.Create(state), json, path: ApiObjects.Path(names.Namespace));
    }

    /// <summary>Changes the flag, changes it back, and reads the object.</summary>
    private async Task ToggleAsync(string name)
    {
        foreach (var flag in random.Next(2) == 0 ? (string[])["on", "off"] : ["off", "on"])
        {
            await CallAsync(HttpMethod.Patch, name, $"merge flag={flag}", ObjectRules.Set(ApiObjects.Flag, flag), FlagPatch(flag),
                MergePatch);
        }

        await ReadAsync(name);
    }

    private Task ReplaceAsync(string name)
    {
        var seen = random.Next(2) == 0 ? null : _lastSeen.GetValueOrDefault(name);
        var (json, state) = ApiObjects.New(name, Either(), field, caller.Recorder.NextValue(), held: false, seen?.Revision);
        return CallAsync(HttpMethod.Put, name, $"put {state}", ObjectRules.Replace(state), json,
            precondition: seen is null ? null : new Precondition(null, seen.Revision));
    }

    private Task SetAsync(string name, string type)
    {
        var value = caller.Recorder.NextValue();
        return CallAsync(HttpMethod.Patch, name, $"set {field}={value}", ObjectRules.Set(field, value),
            $$$"""{"data":{"{{{field}}}":"{{{value}}}"}}""", type);
    }

    private Task SwapAsync(string name)
    {
        var (expected, flag) = (Either(), Either());
        var patch = $$"""[{"op":"test","path":"/metadata/labels/flag","value":"{{expected}}"},{"op":"replace","path":"/metadata/labels/flag","value":"{{flag}}"}]""";
        return CallAsync(HttpMethod.Patch, name, $"swap flag={expected} for {flag}", ObjectRules.Swap(ApiObjects.Flag, expected, flag),
            patch, JsonPatch);
    }

    private Task ApplyAsync(string name)
    {
        var (member, value) = ($"applied-{field}", Either());
        var config = $$$"""{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"{{{name}}}"},"data":{"{{{member}}}":"{{{value}}}"}}""";
        return CallAsync(HttpMethod.Patch, name, $"apply {member}={value}", ObjectRules.Apply(member, value), config, ApplyPatch,
            $"?force=true&fieldManager={field}");
    }

    private Task DeleteAsync(string name)
    {
        var seen = _lastSeen.GetValueOrDefault(name);
        var precondition = seen is null ? null : random.Next(3) switch
        {
            0 => new Precondition(seen.Uid, null),
            1 => new Precondition(null, seen.Revision),
            _ => null,
        };
        var preconditions = new JsonObject();
        if (precondition?.Uid is { } uid) preconditions["uid"] = uid;
        if (precondition?.Revision is { } revision) preconditions["resourceVersion"] = $"{revision}";
        var options =
            new JsonObject { ["apiVersion"] = "v1", ["kind"] = "DeleteOptions", ["preconditions"] = preconditions }.ToJsonString();
        return CallAsync(HttpMethod.Delete, name, "delete", ObjectRules.Delete, options, precondition: precondition);
    }

    private Task DryRunAsync(string name)
    {
        const string DryRun = "?dryRun=All";
        var flag = Either();
        var (json, state) = ApiObjects.New(name, flag, field, "never", held: false);
        return random.Next(3) switch
        {
            0 => CallAsync(HttpMethod.Delete, name, "delete", ObjectRules.Delete, query: DryRun),
            1 => CallAsync(HttpMethod.Post, name, $"create {state}", ObjectRules.Create(state), json, query: DryRun,
                path: ApiObjects.Path(names.Namespace)),
            _ => CallAsync(HttpMethod.Patch, name, $"merge flag={flag}", ObjectRules.Set(ApiObjects.Flag, flag), FlagPatch(flag),
                MergePatch, DryRun),
        };
    }

    private async Task OldReadAsync(string name)
    {
        var atLeast = random.Next(2) == 0 ? 0 : _lastSeen.GetValueOrDefault(name)?.Revision ?? 0;
        if (await caller.SendAsync(HttpMethod.Get, $"{ApiObjects.Path(names.Namespace)}/{name}?resourceVersion={atLeast}") is { } reply)
            Add(name, reply, atLeast);
    }

    private void Add(string name, ApiReply reply, long atLeast)
    {
        var shown = reply.Code == 200 ? new ListedObject(ApiObjects.StateOf(reply.Body), ApiObjects.RevisionOf(reply.Body)) : null;
        caller.Recorder.OldReads.Enqueue(new OldRead($"{caller.Name}@{reply.Server} get at least {atLeast}", name, shown, atLeast));
    }

    private async Task CallAsync(
        HttpMethod method, string name, string what, Func<ObjectState?, Outcome> rule, string? body = null,
        string type = "application/json", string query = "", string? path = null, Precondition? precondition = null)
    {
        var operation = new ObjectOperation
        {
            Client = caller.Name,
            Server = caller.Server.Name,
            Key = name,
            What = what,
            Rule = rule,
            Precondition = precondition,
            IsDryRun = query.Contains("dryRun", StringComparison.Ordinal),
            Called = Clients.Recorder.Now,
        };
        var reply = await caller.SendAsync(method, (path ?? $"{ApiObjects.Path(names.Namespace)}/{name}") + query, body, type);
        if (reply is null && (method == HttpMethod.Get || operation.IsDryRun || caller.WasRefused)) return;
        if (reply is { IsOld: true } && method == HttpMethod.Get)
        {
            Add(name, reply, 0);
            return;
        }

        var answer = reply is null ? null : AnswerOf(reply);
        if (answer is { Object: not null, Revision: not null }) _lastSeen[name] = new Precondition(answer.Uid, answer.Revision);
        caller.Recorder.Operations.Enqueue(operation with { Returned = reply?.Returned, Answer = answer });
    }

    private static ObjectAnswer AnswerOf(ApiReply reply)
    {
        if (reply.Code >= 400) return new ObjectAnswer(reply.Code, null, null, null);
        return (string?)reply.Body["kind"] == "Status"
            ? new ObjectAnswer(reply.Code, null, (string?)reply.Body["details"]?["uid"], null)
            : new ObjectAnswer(reply.Code, ApiObjects.StateOf(reply.Body), (string?)reply.Body["metadata"]!["uid"], reply.Revision);
    }

    private string Either() => random.Next(2) == 0 ? "on" : "off";

    private static string FlagPatch(string flag) => $$$$"""{"metadata":{"labels":{"flag":"{{{{flag}}}}"}}}""";
}

/// <summary>The objects in use. They are replaced regularly, so that their histories stay short.</summary>
internal sealed class ObjectNames(string ns)
{
    private const int AtOnce = 4;
    private const long Age = 1_500_000;

    private readonly long _began = Clients.Recorder.Now;

    public string Namespace => ns;

    public string Any(Random random) => $"o{(Clients.Recorder.Now - _began) / Age}-{random.Next(AtOnce)}";
}
