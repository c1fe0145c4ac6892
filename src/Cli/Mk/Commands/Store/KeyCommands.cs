using System.CommandLine;
using System.Globalization;
using System.Text;
using System.Text.Unicode;
using Etcdserverpb;
using Google.Protobuf;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.StoreAccess;
using MiniKube.Machinery.Grpc.Client;
using Mvccpb;

namespace MiniKube.Cli.Mk.Commands.Store;

/// <summary><c>mk store get|put|delete|watch</c>.</summary>
internal static class KeyCommands
{
    public static Command Get()
    {
        var command = new Command("get", "Get a key or a range of keys, one line each: key, tab, value");
        var keys = new KeySelection(command);
        var revision = new Option<long>("--revision") { Description = "revision to read (default the latest)", HelpName = "N" };
        var limit = new Option<long>("--limit") { Description = "maximum number of results", HelpName = "N" };
        var only = new Option<string>("--only")
        {
            Description = "print only the keys, the values or their count",
            HelpName = "WHAT",
            DefaultValueFactory = _ => "",
        };
        var stale = new Option<bool>("--stale") { Description = "serializable read: faster, but possibly stale" };
        foreach (var option in new Option[] { revision, limit, only, stale }) command.Options.Add(option);
        return StoreTarget.Bind(command, async (target, arguments, cancellation) =>
        {
            var what = arguments.GetValue(only);
            if (what is not (null or "" or "keys" or "values" or "count"))
                throw new CommandException($"'{what}' is not keys, values or count");
            using var store = await target.OpenAnyAsync(cancellation);
            var (key, end) = keys.Of(arguments);
            var request = new RangeRequest
            {
                Key = key,
                RangeEnd = end,
                Revision = arguments.GetValue(revision),
                Limit = arguments.GetValue(limit),
                KeysOnly = what == "keys",
                CountOnly = what == "count",
                Serializable = arguments.GetValue(stale),
            };
            var answer = await store.Keys.RangeAsync(request, cancellationToken: cancellation);
            if (what == "count") await Console.Out.WriteLineAsync(Numbers.Text(answer.Count), CancellationToken.None);
            foreach (var pair in answer.Kvs) await PrintAsync(Line(pair, what), cancellation);
            return answer.Count > 0 || what == "count" ? 0 : 1;
        });
    }

    public static Command Put()
    {
        var key = new Argument<string>("KEY");
        var value = new Argument<string>("VALUE") { Description = "the value, or - to read it from standard input" };
        var lease = new Option<string?>("--lease") { Description = "ID of the lease to attach to the key", HelpName = "ID" };
        return StoreTarget.Bind(new Command("put", "Put a key into the store") { key, value, lease },
            async (target, arguments, cancellation) =>
            {
                using var store = await target.OpenAnyAsync(cancellation);
                var text = arguments.GetValue(value)!;
                var request = new PutRequest
                {
                    Key = ByteString.CopyFromUtf8(arguments.GetValue(key)!),
                    Value = text == "-" ? await ReadInputAsync(cancellation) : ByteString.CopyFromUtf8(text),
                    Lease = LeaseCommands.Id(arguments.GetValue(lease)),
                };
                var answer = await store.Keys.PutAsync(request, cancellationToken: cancellation);
                await Console.Out.WriteLineAsync($"put at revision {Numbers.Text(answer.Header.Revision)}", CancellationToken.None);
                return 0;
            });
    }

    public static Command Delete()
    {
        var command = new Command("delete", "Remove a key or a range of keys");
        var keys = new KeySelection(command);
        return StoreTarget.Bind(command, async (target, arguments, cancellation) =>
        {
            using var store = await target.OpenAnyAsync(cancellation);
            var (key, end) = keys.Of(arguments);
            var answer = await store.Keys.DeleteRangeAsync(new DeleteRangeRequest { Key = key, RangeEnd = end },
                cancellationToken: cancellation);
            await Console.Out.WriteLineAsync($"deleted {Numbers.Text(answer.Deleted)} {(answer.Deleted == 1 ? "key" : "keys")}",
                CancellationToken.None);
            return answer.Deleted > 0 ? 0 : 1;
        });
    }

    public static Command Watch()
    {
        var command = new Command("watch", "Watch the events of keys, one line each: revision, put or delete, key, value");
        var keys = new KeySelection(command);
        var revision = new Option<long>("--revision") { Description = "revision to start watching from", HelpName = "N" };
        var count = new Option<long>("--count")
        {
            Description = "stop after this number of events",
            HelpName = "N",
            DefaultValueFactory = _ => long.MaxValue,
        };
        command.Options.Add(revision);
        command.Options.Add(count);
        return StoreTarget.Bind(command, async (target, arguments, cancellation) =>
        {
            using var store = await target.OpenAnyAsync(cancellation);
            var (key, end) = keys.Of(arguments);
            using var stream = new Etcdserverpb.Watch.WatchClient(store.Calls).Watch(cancellationToken: cancellation);
            await stream.RequestStream.SendAsync(
                new WatchRequest
                {
                    CreateRequest = new WatchCreateRequest
                    {
                        Key = key,
                        RangeEnd = end,
                        StartRevision = arguments.GetValue(revision),
                    }
                }, cancellation);
            for (var left = arguments.GetValue(count); left > 0 && await stream.ResponseStream.MoveNext(cancellation);)
            {
                var answer = stream.ResponseStream.Current;
                foreach (var change in answer.Events.Take((int)Math.Min(left, int.MaxValue)))
                    await PrintAsync(Line(change), cancellation);
                left -= answer.Events.Count;
                if (answer.Canceled)
                    throw new CommandException(answer.CompactRevision > 0
                        ? $"watch was canceled (mvcc: required revision has been compacted); the oldest revision is {Numbers.Text(answer.CompactRevision)}"
                        : answer.CancelReason);
            }

            return 0;
        });
    }

    private static async Task<ByteString> ReadInputAsync(CancellationToken cancellationToken)
    {
        await using var input = StandardInput.Open();
        return await ByteString.FromStreamAsync(input, cancellationToken);
    }

    /// <summary>Files and pipes get the exact bytes of a value that is not text.</summary>
    private static async Task PrintAsync(byte[] line, CancellationToken cancellationToken)
    {
        if (Utf8.IsValid(line) || !Console.IsOutputRedirected) await Console.Out.WriteLineAsync(Encoding.UTF8.GetString(line),
            CancellationToken.None);
        else await StandardOutput.WriteAsync((byte[])[.. line, (byte)'\n'], cancellationToken);
    }

    private static byte[] Line(KeyValue pair, string? only) => only switch
    {
        "keys" => pair.Key.ToByteArray(),
        "values" => pair.Value.ToByteArray(),
        _ => [.. pair.Key.Span, (byte)'\t', .. pair.Value.Span],
    };

    private static byte[] Line(Event change)
    {
        var isPut = change.Type == Event.Types.EventType.Put;
        var start = string.Create(CultureInfo.InvariantCulture, $"{change.Kv.ModRevision}\t{(isPut ? "put" : "delete")}\t");
        return [.. Encoding.UTF8.GetBytes(start), .. Line(change.Kv, isPut ? null : "keys")];
    }
}
