using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
using MiniKube.Testing.Clusters;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing;

public sealed partial class TestCluster
{
    /// <summary>The writes that were made through this object, as steps that repeat them in another cluster.</summary>
    private readonly ConcurrentQueue<Func<TestCluster, CancellationToken, Task>> _steps = new();

    /// <summary>Starts a cluster with the same options, and repeats what has been applied, patched and deleted through this object. Its
    /// webhooks are served by the same servers. The writes of other clients are not repeated.</summary>
    internal async Task<TestCluster> CopyAsync(CancellationToken cancellationToken)
    {
        var copy = await RequestAsync(Options, isCopy: true, cancellationToken).ConfigureAwait(false);
        try
        {
            foreach (var redirect in _redirects.Reverse()) copy._redirects.Push(redirect);
            foreach (var step in _steps) await RepeatAsync(step, copy, cancellationToken).ConfigureAwait(false);
            return copy;
        }
        catch
        {
            await copy.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Makes the same user as one of another cluster.</summary>
    internal Task<TestUser> CopyUserAsync(TestUser user, CancellationToken cancellationToken) => user.CreateIn(this, cancellationToken);

    /// <summary>Sends a request that copies of this cluster repeat.</summary>
    internal async Task<JsonNode> SendStepAsync(HttpMethod method, string path, JsonNode? body, CancellationToken cancellationToken)
    {
        var response = await Api.SendAsync(method, path, body, cancellationToken).ConfigureAwait(false);
        _steps.Enqueue((copy, token) => copy.SendStepAsync(method, path, body, token));
        return response;
    }

    /// <summary>Adds a step that copies an object from store to store, or applies it again if that is not possible.</summary>
    /// <param name="stored">The result of the apply in this cluster.</param>
    private void AddStepFor(JsonNode stored, Func<TestCluster, CancellationToken, Task> apply)
    {
        var request = StoredCopy.RequestFor(_access.Id, stored);
        _steps.Enqueue(async (copy, token) =>
        {
            var canCopy = request is not null && copy._host == _host;
            var result = canCopy
                ? await _host.Control.PostAsync<CopyResult>($"{copy.ControlPath}/objects", request!, token).ConfigureAwait(false)
                : null;
            if (result?.Copied != true)
                await apply(copy, token).ConfigureAwait(false);
        });
    }

    private static async Task RepeatAsync(Func<TestCluster, CancellationToken, Task> step, TestCluster copy,
        CancellationToken cancellationToken)
    {
        try
        {
            await step(copy, cancellationToken).ConfigureAwait(false);
        }
        catch (TestClusterException e) when (e.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Conflict)
        {
            throw new TestClusterException(
                $"A write of the test cannot be repeated in a fresh cluster, because it depends on another client: {e.Message}", e);
        }
    }
}
