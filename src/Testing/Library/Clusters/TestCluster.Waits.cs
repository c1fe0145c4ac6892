using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Objects;
using MiniKube.Testing.Waiting;

namespace MiniKube.Testing;

public sealed partial class TestCluster
{
    /// <summary>Waits until an object exists and has a condition, and returns it. As for <c>kubectl wait</c>, a condition that was
    /// observed for an earlier generation of the object does not count.</summary>
    /// <param name="name">The type and the name, as for kubectl: <c>deployment/web</c>.</param>
    /// <param name="condition">The type of the condition, and its status unless that is True: <c>Available</c>, <c>Ready=False</c>.</param>
    /// <param name="namespaceName">The namespace; <c>default</c> if null.</param>
    /// <param name="timeout">How long to wait; <see cref="TestClusterOptions.WaitTimeout"/> if null.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="TimeoutException">The time is up. The message shows the object, its events and the last writes to it.</exception>
    public async Task<JsonNode> WaitForAsync(string name, string condition, string? namespaceName = null, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        var wanted = Condition.Parse(condition);
        return await WaitForObjectAsync(name, $"to have the condition {wanted}", wanted.Holds, namespaceName, timeout, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Waits until an object exists and satisfies a predicate, and returns it.</summary>
    /// <param name="name">The type and the name, as for kubectl: <c>deployment/web</c>.</param>
    /// <param name="predicate">Is called for each version of the object. If it throws, the wait goes on.</param>
    /// <param name="namespaceName">The namespace; <c>default</c> if null.</param>
    /// <param name="timeout">How long to wait; <see cref="TestClusterOptions.WaitTimeout"/> if null.</param>
    /// <param name="description">What the message of a timeout calls the predicate. The compiler passes its source code.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="TimeoutException">The time is up. The message shows the object, its events and the last writes to it.</exception>
    public async Task<JsonNode> WaitForAsync(string name, Func<JsonNode, bool> predicate, string? namespaceName = null,
        TimeSpan? timeout = null, [CallerArgumentExpression(nameof(predicate))] string? description = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(predicate);
        return await WaitForObjectAsync(name, ToSatisfy(description), predicate, namespaceName, timeout, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Waits until an object exists, and returns it.</summary>
    /// <param name="name">The type and the name, as for kubectl: <c>deployment/web</c>.</param>
    /// <param name="namespaceName">The namespace; <c>default</c> if null.</param>
    /// <param name="timeout">How long to wait; <see cref="TestClusterOptions.WaitTimeout"/> if null.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="TimeoutException">The time is up. The message shows the last writes, and refused requests.</exception>
    public Task<JsonNode> WaitForCreationAsync(string name, string? namespaceName = null, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        WaitForObjectAsync(name, "to be created", _ => true, namespaceName, timeout, cancellationToken);

    /// <summary>Waits until an object is gone, or has been replaced by another one with its name.</summary>
    /// <inheritdoc cref="WaitForCreationAsync"/>
    public async Task WaitForDeletionAsync(string name, string? namespaceName = null, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        var target = await Selection.OfObjectAsync(Api, name, namespaceName, cancellationToken).ConfigureAwait(false);
        string? first = null;
        await WaitAsync(new Wait(target, "to be deleted", IsGone), timeout, cancellationToken).ConfigureAwait(false);

        bool IsGone(IReadOnlyList<JsonNode> found) =>
            found is not [var item] || (item.Text("metadata", "uid") is var uid && (first ??= uid) != uid);
    }

    /// <summary>Waits until the objects of a type satisfy a predicate, and returns them.</summary>
    /// <param name="type">The type, as for kubectl: <c>pods</c>.</param>
    /// <param name="predicate">Is called with all objects after each change. If it throws, the wait goes on.</param>
    /// <param name="namespaceName">The namespace, or <see cref="AllNamespaces"/>; <c>default</c> if null.</param>
    /// <param name="labelSelector">Selects objects by their labels: <c>app=web</c>.</param>
    /// <param name="timeout">How long to wait; <see cref="TestClusterOptions.WaitTimeout"/> if null.</param>
    /// <param name="description">What the message of a timeout calls the predicate. The compiler passes its source code.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="TimeoutException">The time is up. The message shows the objects, their events and the last writes.</exception>
    public async Task<IReadOnlyList<JsonNode>> WaitForListAsync(string type, Func<IReadOnlyList<JsonNode>, bool> predicate,
        string? namespaceName = null, string? labelSelector = null, TimeSpan? timeout = null,
        [CallerArgumentExpression(nameof(predicate))] string? description = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(predicate);
        var selection = await Selection.OfTypeAsync(Api, type, namespaceName, labelSelector, cancellationToken).ConfigureAwait(false);
        return await WaitAsync(new Wait(selection, ToSatisfy(description), predicate), timeout, cancellationToken).ConfigureAwait(false);
    }

    private static string ToSatisfy(string? description) => $"to satisfy {description ?? "the predicate"}";

    private async Task<JsonNode> WaitForObjectAsync(string name, string goal, Func<JsonNode, bool> isMet, string? namespaceName,
        TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var target = await Selection.OfObjectAsync(Api, name, namespaceName, cancellationToken).ConfigureAwait(false);
        return (await WaitAsync(new Wait(target, goal, found => found.Any(isMet)), timeout, cancellationToken).ConfigureAwait(false))[0];
    }

    private async Task<IReadOnlyList<JsonNode>> WaitAsync(Wait wait, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var limit = timeout ?? Options.WaitTimeout;
        if (limit != Timeout.InfiniteTimeSpan) ArgumentOutOfRangeException.ThrowIfLessThan(limit, TimeSpan.Zero, nameof(timeout));
        WaitingFor?.Invoke($"{wait.Selection} {wait.Goal}");
        if (await wait.RunAsync(Api, limit, cancellationToken).ConfigureAwait(false)) return wait.Objects;
        throw new TimeoutException(await new WaitReport(Api, wait).WriteAsync(limit, cancellationToken).ConfigureAwait(false), wait.Error);
    }
}
