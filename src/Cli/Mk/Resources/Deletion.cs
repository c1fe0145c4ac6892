using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Cli.Mk.Resources;

/// <summary>How objects are deleted.</summary>
internal sealed record Deletion
{
    /// <summary>What happens to the dependents: Background, Foreground or Orphan.</summary>
    public string Propagation { get; init; } = "Background";

    /// <summary>In seconds. A negative number leaves it to the object.</summary>
    public long GracePeriod { get; init; } = -1;

    public bool IsDryRun { get; init; }

    /// <returns>The UID of the object, or null if the server has not named it.</returns>
    public async Task<string?> SendAsync(ApiSession session, ObjectAddress address, CancellationToken cancellationToken)
    {
        // A deletion with a body ignores options in the query.
        var options = new JsonObject { ["apiVersion"] = "v1", ["kind"] = "DeleteOptions", ["propagationPolicy"] = Propagation };
        if (GracePeriod >= 0) options["gracePeriodSeconds"] = GracePeriod;
        if (IsDryRun) options["dryRun"] = new JsonArray("All");
        var answer = await session.SendAsync(HttpMethod.Delete, address.Path, options, null, cancellationToken);
        return (string?)answer["metadata"]?["uid"] ?? (string?)answer["details"]?["uid"];
    }

    /// <summary>Waits until the object is gone, or another one has its name. A user who may delete it but not read it does not wait.
    /// </summary>
    /// <exception cref="CommandException"><paramref name="limit"/> has ended the wait.</exception>
    internal static async Task WaitAsync(ObjectWatch watch, ObjectAddress address, string? uid, CancellationToken limit,
        CancellationToken cancellationToken)
    {
        try
        {
            bool IsGone(JsonObject? left) => left is null || (uid is not null && (string?)left["metadata"]?["uid"] != uid);
            if (!await watch.UntilAsync(address, IsGone, limit, cancellationToken)) throw address.TimedOut();
        }
        catch (StatusException e) when (e.IsForbidden || e.IsMethodNotSupported)
        {
            // The deletion has been accepted.
        }
    }

    /// <summary>Call it before deleting an object in order to create it again, because restoring it does not bring back what it owned.
    /// Other refusals of the dry run may be due to the present object, which has the name, the ports and the quota.</summary>
    /// <param name="path">Where the successor will be created, with a query.</param>
    /// <exception cref="StatusException">The successor is invalid.</exception>
    public static async Task RequireValidAsync(ApiSession session, string path, JsonObject successor, CancellationToken cancellationToken)
    {
        try
        {
            await session.CreateFromManifestAsync(path + "&dryRun=All", successor, cancellationToken);
        }
        catch (StatusException e)
            when (!(e.IsBadRequest || e.IsInvalid) || e.Message.Contains("already allocated", StringComparison.Ordinal))
        {
            // The real request decides.
        }
    }

    /// <summary>Creates the successor of a deleted object. If the server refuses it, the original is restored.</summary>
    /// <param name="original">Null if there was none.</param>
    public static async Task<T> RecreateAsync<T>(ObjectAddress address, JsonObject successor, JsonObject? original,
        Func<JsonObject, Task<T>> create)
    {
        try
        {
            return await create(successor);
        }
        catch (StatusException refusal) when (original is not null)
        {
            try
            {
                await create(original);
            }
            catch (StatusException e)
            {
                throw new CommandException(
                    $"An error occurred force-replacing the existing object with the newly provided one:\n\n{refusal.Message}.\n\n"
                    + $"Additionally, an error occurred attempting to restore the original object:\n\n{e.Message}");
            }

            await Console.Error.WriteLineAsync($"Warning: the former {address.Display} has been restored");
            throw;
        }
    }
}
