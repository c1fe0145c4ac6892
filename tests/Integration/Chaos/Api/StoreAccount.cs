using System.Text.Json.Nodes;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using MiniKube.Fakes.Histories.Accounts;
using MiniKube.Integration.Tests.Chaos.Members;
using MiniKube.Machinery.Histories.Objects;
using Mvccpb;

namespace MiniKube.Integration.Tests.Chaos.Api;

/// <summary>Reads the history of a namespace's objects from a member of the store.</summary>
internal static class StoreAccount
{
    /// <summary>All changes after one revision, up to another at which one of the objects changed.</summary>
    public static async Task<ObjectAccount> ReadAsync(ChaosMember member, string ns, long after, long until)
    {
        var folder = $"/registry/configmaps/{ns}/";
        var changes = new List<ObjectChange>();
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        using var call = new Watch.WatchClient(member.Channel).Watch(cancellationToken: patience.Token);
        var request = new WatchCreateRequest
        {
            Key = ByteString.CopyFromUtf8(folder),
            RangeEnd = ByteString.CopyFromUtf8($"{folder[..^1]}0"),
            StartRevision = after + 1,
        };
        await call.RequestStream.WriteAsync(new WatchRequest { CreateRequest = request }, patience.Token);
        while (await call.ResponseStream.MoveNext(patience.Token))
        {
            var response = call.ResponseStream.Current;
            if (response.Canceled) throw new InvalidOperationException($"the store refuses its account from {after}: {response}");
            changes.AddRange(
                response.Events.Select(e => new ObjectChange(e.Kv.ModRevision, e.Kv.Key.ToStringUtf8()[folder.Length..], StateOf(e))));
            if (changes.Count > 0 && changes[^1].Revision >= until) break;
        }

        return new ObjectAccount(changes);
    }

    /// <summary>Compacts the store.</summary>
    public static async Task CompactAsync(ChaosMember member, long revision) =>
        await new KV.KVClient(member.Channel).CompactAsync(new CompactionRequest { Revision = revision, Physical = true });

    private static ObjectState? StateOf(Event e) =>
        e.Type == Event.Types.EventType.Delete ? null : ApiObjects.StateOf(JsonNode.Parse(e.Kv.Value.Span)!);
}
