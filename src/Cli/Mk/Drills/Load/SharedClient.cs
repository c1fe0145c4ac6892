using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Histories.Objects;

namespace MiniKube.Cli.Mk.Drills.Load;

/// <summary>One of several clients that create, read, overwrite and compare-and-swap the same object, and record what they see. It does
/// not use PUT or DELETE, because the transport repeats those, and one call could then be two operations.</summary>
internal sealed class SharedClient(string name, KubeClient client, SharedHistory history, WriteLedger ledger, Timeline timeline)
{
    private const string Field = "value";
    private static readonly string Objects = ApiPath.Of<ConfigMap>(DrillWorkload.Namespace);

    /// <summary>The last response; null if there was none.</summary>
    private (string Object, ObjectAnswer Answer)? _last;
    private int _writes;

    /// <summary>Writes and then reads. After a failure it only reads, so that the same object is observed before and after it.</summary>
    public async Task StepAsync()
    {
        if (_last is not null) await CallAsync(WriteTo);
        await CallAsync(Read);
    }

    private static ObjectState StateOf(string value) => ObjectState.Of([KeyValuePair.Create(Field, value)]);

    private static ObjectAnswer AnswerOf(RawResponse response)
    {
        if (!response.IsSuccess) return new ObjectAnswer((int)response.Status, null, null, null);
        var shown = ApiJson.Deserialize<ConfigMap>(response.Body);
        return new ObjectAnswer((int)response.Status, ObjectState.Of(shown.Data!), shown.Metadata!.Uid,
            ObjectWatcher.Revision(shown.Metadata.ResourceVersion));
    }

    private Call Read(string target) => new(Operation(target, "get", ObjectRules.Read), HttpMethod.Get, $"{Objects}/{target}");

    private Call WriteTo(string target)
    {
        var value = string.Create(CultureInfo.InvariantCulture, $"{name}-{++_writes}");
        if (_last is not { Answer.Revision: { } revision } last || last.Object != target)
        {
            return new Call(Operation(target, $"create {value}", ObjectRules.Create(StateOf(value))), HttpMethod.Post, Objects,
                ApiJson.Serialize(DrillWorkload.WrittenObject(target, Field, value)), "application/json");
        }

        var operation = Operation(target, $"set {value}", ObjectRules.Set(Field, value));
        var patch = new JsonObject { ["data"] = new JsonObject { [Field] = value } };
        if (_writes % 2 == 0)
        {
            operation = operation with { Precondition = new Precondition(null, revision) };
            patch["metadata"] = new JsonObject { ["resourceVersion"] = revision.ToString(CultureInfo.InvariantCulture) };
        }

        return new Call(operation, HttpMethod.Patch, $"{Objects}/{target}", Encoding.UTF8.GetBytes(patch.ToJsonString()),
            "application/merge-patch+json");
    }

    private ObjectOperation Operation(string target, string what, Func<ObjectState?, Outcome> rule) =>
        new() { Client = name, Key = target, What = what, Rule = rule, Called = (long)timeline.Now.TotalMicroseconds };

    private async Task CallAsync(Func<string, Call> plan)
    {
        var target = history.Begin();
        var call = plan(target);
        var isWrite = call.Method != HttpMethod.Get;
        if (await SendAsync(call) is not { } answer)
        {
            _last = null;
            history.End(target, isWrite ? call.Operation : null);
            return;
        }

        _last = (target, answer);
        if (isWrite && answer.Revision is { } revision) ledger.AddRevision(revision);
        history.End(target, call.Operation with { Returned = (long)timeline.Now.TotalMicroseconds, Answer = answer });
    }

    /// <summary>Null if the outcome is unknown, or if the server warns that it has answered a read from its cache.</summary>
    private async Task<ObjectAnswer?> SendAsync(Call call)
    {
        try
        {
            var response = await client.Raw.SendAsync(call.Method, call.Path, call.Body, call.Type, null, CancellationToken.None);
            var isAnswer = (int)response.Status is 200 or 201 or 404 or 409 && !response.Headers.Contains("Warning");
            return isAnswer ? AnswerOf(response) : null;
        }
        catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
        {
            return null;
        }
    }

    private sealed record Call(ObjectOperation Operation, HttpMethod Method, string Path, byte[]? Body = null, string? Type = null);
}
