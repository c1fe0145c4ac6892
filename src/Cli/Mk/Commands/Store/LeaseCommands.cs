using System.CommandLine;
using System.Globalization;
using Etcdserverpb;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.StoreAccess;
using MiniKube.Machinery.Grpc.Client;

namespace MiniKube.Cli.Mk.Commands.Store;

/// <summary><c>mk store lease grant|list|show|keep|revoke</c>.</summary>
internal static class LeaseCommands
{
    public static Command Build() => new("lease", "Grant, list, renew and revoke leases") { Grant(), List(), Show(), Keep(), Revoke() };

    /// <summary>Reads the hexadecimal ID of a lease; 0 for null.</summary>
    /// <exception cref="CommandException">The text is not an ID.</exception>
    public static long Id(string? text)
    {
        if (text is null) return 0;
        return long.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id)
            ? id
            : throw new CommandException($"bad lease ID ({text}), expecting ID in Hex");
    }

    private static Command Grant()
    {
        var seconds = new Argument<long>("SECONDS");
        return StoreTarget.Bind(new Command("grant", "Create a lease with a time to live") { seconds },
            async (target, arguments, cancellation) =>
            {
                using var store = await target.OpenAnyAsync(cancellation);
                var lease = await Client(store).LeaseGrantAsync(new LeaseGrantRequest { TTL = arguments.GetValue(seconds) },
                    cancellationToken: cancellation);
                await Console.Out.WriteLineAsync($"lease {Text(lease.ID)} granted with TTL({Numbers.Text(lease.TTL)}s)",
                    CancellationToken.None);
                return 0;
            });
    }

    private static Command List() => StoreTarget.Bind(new Command("list", "List all active leases"), async (target, _, cancellation) =>
    {
        using var store = await target.OpenAnyAsync(cancellation);
        var rows = new List<string[]>();
        foreach (var lease in (await Client(store).LeaseLeasesAsync(new LeaseLeasesRequest(), cancellationToken: cancellation)).Leases)
        {
            var left = await Client(store).LeaseTimeToLiveAsync(new LeaseTimeToLiveRequest { ID = lease.ID, Keys = true },
                cancellationToken: cancellation);
            if (left.TTL >= 0)
                rows.Add([Text(lease.ID), Numbers.Text(left.GrantedTTL), Numbers.Text(left.TTL), Numbers.Text(left.Keys.Count)]);
        }

        await Console.Out.WriteAsync(TextTable.Format(["ID", "GRANTED (S)", "LEFT (S)", "KEYS"], rows), CancellationToken.None);
        return 0;
    });

    private static Command Show() => OnLease("show", "Get the remaining time of a lease, and its keys", async (client, id, cancellation) =>
    {
        var lease = await client.LeaseTimeToLiveAsync(new LeaseTimeToLiveRequest { ID = id, Keys = true }, cancellationToken: cancellation);
        if (lease.TTL < 0) throw new CommandException($"lease {Text(id)} already expired");
        await Console.Out.WriteLineAsync(
            $"lease {Text(id)} granted with TTL({Numbers.Text(lease.GrantedTTL)}s), remaining({Numbers.Text(lease.TTL)}s), attached keys:",
            CancellationToken.None);
        foreach (var key in lease.Keys) await Console.Out.WriteLineAsync(key.ToStringUtf8(), CancellationToken.None);
    });

    private static Command Keep() => OnLease("keep", "Renew a lease once", async (client, id, cancellation) =>
    {
        using var stream = client.LeaseKeepAlive(cancellationToken: cancellation);
        await stream.RequestStream.SendAsync(new LeaseKeepAliveRequest { ID = id }, cancellation);
        if (!await stream.ResponseStream.MoveNext(cancellation) || stream.ResponseStream.Current.TTL <= 0)
            throw new CommandException($"lease {Text(id)} expired or revoked.");
        await Console.Out.WriteLineAsync($"lease {Text(id)} keepalived with TTL({Numbers.Text(stream.ResponseStream.Current.TTL)})",
            CancellationToken.None);
    });

    private static Command Revoke() => OnLease("revoke", "Revoke a lease and delete its keys", async (client, id, cancellation) =>
    {
        await client.LeaseRevokeAsync(new LeaseRevokeRequest { ID = id }, cancellationToken: cancellation);
        await Console.Out.WriteLineAsync($"lease {Text(id)} revoked", CancellationToken.None);
    });

    private static Command OnLease(string name, string words, Func<Lease.LeaseClient, long, CancellationToken, Task> act)
    {
        var lease = new Argument<string>("ID");
        return StoreTarget.Bind(new Command(name, words) { lease }, async (target, arguments, cancellation) =>
        {
            using var store = await target.OpenAnyAsync(cancellation);
            await act(Client(store), Id(arguments.GetValue(lease)), cancellation);
            return 0;
        });
    }

    private static Lease.LeaseClient Client(StoreSession store) => new(store.Calls);

    private static string Text(long id) => id.ToString("x", CultureInfo.InvariantCulture);
}
