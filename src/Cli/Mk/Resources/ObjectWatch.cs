using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.Cli.Mk.Resources;

/// <summary>Waits for a state of one object. It watches, so it also sees a state that lasts only a moment.</summary>
internal sealed class ObjectWatch(ApiSession session, TimeProvider time)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    /// <param name="isDone">Gets null while the object does not exist. It always sees the present state, even after the limit.</param>
    /// <returns>False if <paramref name="limit"/> has ended the wait.</returns>
    internal async Task<bool> UntilAsync(ObjectAddress address, Func<JsonObject?, bool> isDone, CancellationToken limit,
        CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit, cancellationToken);
        try
        {
            while (!isDone(await ObjectAddress.TryGetAsync(session, address, cancellationToken)))
            {
                if (await WatchAsync(address, isDone, either.Token)) break;
                await Task.Delay(Pause, time, either.Token);
            }

            return true;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <returns>False if the watch has ended, or the user may only get the object.</returns>
    private async Task<bool> WatchAsync(ObjectAddress address, Func<JsonObject?, bool> isDone, CancellationToken cancellationToken)
    {
        try
        {
            var path = ApiPath.With(address.Type.Path(address.Namespace), ApiPath.Named(address.Name));
            var list = await session.GetAsync(path, cancellationToken);
            if ((string?)list["metadata"]?["resourceVersion"] is not { } version) return false;
            if (isDone(ObjectLists.Items(list, address.Type).FirstOrDefault())) return true;
            using var stream = await session.StreamAsync(
                ApiPath.With(path, ApiPath.Parameter("resourceVersion", version), "watch=true"), "application/json", cancellationToken);
            using var reader = new StreamReader(stream.Body);
            while (await reader.ReadLineAsync(cancellationToken) is { } line)
            {
                var change = JsonNode.Parse(line, documentOptions: ApiJson.ReadingDocuments)!;
                if ((string?)change["type"] is not (("ADDED" or "MODIFIED" or "DELETED") and var kind)) break;
                if (isDone(kind == "DELETED" ? null : change["object"]!.AsObject())) return true;
            }
        }
        catch (Exception e) when (e is StatusException or IOException or System.Text.Json.JsonException)
        {
            // The caller reads the object again.
        }

        return false;
    }
}
