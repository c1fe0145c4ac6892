using System.CommandLine;
using System.Globalization;
using Etcdserverpb;
using Google.Protobuf;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.StoreAccess;

namespace MiniKube.Cli.Mk.Commands.Store;

/// <summary><c>mk store hash</c> compares the members' keys, <c>mk store check</c> measures their writes.</summary>
internal static class CheckCommands
{
    private const int ValueBytes = 1024;

    public static Command Hash()
    {
        var revision = new Option<long>("--revision")
        {
            Description = "revision up to which keys are hashed (default the latest)",
            HelpName = "N",
        };
        return StoreTarget.Bind(new Command("hash", "Print the hash of the key history of every member, and compare them") { revision },
            async (target, arguments, cancellation) =>
            {
                var at = arguments.GetValue(revision);
                var rows = new List<string[]>();
                var hashes = new HashSet<(uint, long)>();
                foreach (var member in target.Members)
                {
                    var answer = await target.TryAskAsync(member,
                        (calls, options) => new Maintenance.MaintenanceClient(calls).HashKVAsync(new HashKVRequest { Revision = at },
                            options), cancellation);
                    if (answer is null)
                    {
                        rows.Add([member.Name, "no response, or the revision is not available", "-", "-"]);
                        continue;
                    }

                    if (at == 0) at = answer.Header.Revision;
                    hashes.Add((answer.Hash, answer.CompactRevision));
                    rows.Add([member.Name, answer.Hash.ToString("x8", CultureInfo.InvariantCulture), Numbers.Text(at),
                        Numbers.Text(answer.CompactRevision)]);
                }

                await Console.Out.WriteAsync(TextTable.Format(["MEMBER", "HASH", "REVISION", "COMPACTED"], rows), CancellationToken.None);
                var same = hashes.Count == 1 && rows.All(r => r[2] != "-");
                await Console.Out.WriteLineAsync(same
                    ? "all members have the same hash"
                    : hashes.Count > 1
                    ? "the hashes of the members differ"
                    : "not all members could be compared", CancellationToken.None);
                return same ? 0 : 1;
            });
    }

    public static Command Check(TimeProvider time)
    {
        var seconds = new Option<int>("--seconds")
        {
            Description = "duration of the check in seconds",
            HelpName = "N",
            DefaultValueFactory = _ => 10,
        };
        var clients = new Option<int>("--clients")
        {
            Description = "number of concurrent clients",
            HelpName = "N",
            DefaultValueFactory = _ => 16,
        };
        return StoreTarget.Bind(new Command("check", "Check the write performance of the store with temporary keys") { seconds, clients },
            async (target, arguments, cancellation) =>
            {
                var prefix = $"mk-store-check/{Guid.NewGuid():N}/";
                using var store = await target.OpenAnyAsync(cancellation);
                var range = new DeleteRangeRequest
                {
                    Key = ByteString.CopyFromUtf8(prefix),
                    RangeEnd = ByteString.CopyFromUtf8(prefix[..^1] + "0"),
                };
                using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
                var began = time.GetTimestamp();
                end.CancelAfter(TimeSpan.FromSeconds(arguments.GetValue(seconds)));
                List<double> millis;
                double took;
                try
                {
                    var writes = await Task.WhenAll(
                        Enumerable.Range(0, arguments.GetValue(clients)).Select(i => WriteAsync(store, $"{prefix}{i}/", time, end.Token)));
                    millis = [.. writes.SelectMany(m => m).Order()];
                    took = time.GetElapsedTime(began).TotalSeconds;
                }
                finally
                {
                    // Also if a write failed or the user pressed Ctrl-C.
                    await store.Keys.DeleteRangeAsync(range, cancellationToken: CancellationToken.None);
                }

                string At(double part) => string.Create(CultureInfo.InvariantCulture, $"{millis[(int)((millis.Count - 1) * part)]:0.0} ms");
                await Console.Out.WriteLineAsync(millis.Count == 0
                    ? "no write succeeded"
                    : string.Create(CultureInfo.InvariantCulture,
                        $"{millis.Count / took:0} writes per second of {ValueBytes} bytes by {arguments.GetValue(clients)} clients; p50 {At(0.5)}, p99 {At(0.99)}, slowest {At(1)}"),
                    CancellationToken.None);
                return millis.Count == 0 ? 1 : 0;
            });
    }

    /// <summary>The milliseconds of each write that was acknowledged.</summary>
    private static async Task<List<double>> WriteAsync(StoreSession store, string prefix, TimeProvider time, CancellationToken until)
    {
        var (millis, value) = (new List<double>(), ByteString.CopyFrom(new byte[ValueBytes]));
        for (var i = 0; !until.IsCancellationRequested; i++)
        {
            var began = time.GetTimestamp();
            await store.Keys.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8($"{prefix}{i}"), Value = value },
                cancellationToken: CancellationToken.None);
            millis.Add(time.GetElapsedTime(began).TotalMilliseconds);
        }

        return millis;
    }
}
