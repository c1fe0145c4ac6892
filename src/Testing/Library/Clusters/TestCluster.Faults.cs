using MiniKube.Testing.Protocol;

namespace MiniKube.Testing;

public sealed partial class TestCluster
{
    /// <summary>Puts a fault into effect for one client. Other clients are not affected. Watches that are already open are included.
    /// </summary>
    /// <param name="user">The client. If others share its user, see <see cref="Fault.ForUserAgent"/>.</param>
    /// <param name="fault">What goes wrong.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The fault in the cluster. Disposing it releases the fault.</returns>
    /// <exception cref="TestClusterException">The fault names an unknown resource, or has a value that its kind cannot honour.</exception>
    public Task<InjectedFault> InjectAsync(TestUser user, Fault fault, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(user);
        return InjectAsync(user.Name, fault, cancellationToken);
    }

    /// <inheritdoc cref="InjectAsync(TestUser, Fault, CancellationToken)"/>
    /// <param name="userName">The name that the API server sees. That of <see cref="KubeconfigPath"/> is <c>kubernetes-admin</c>.</param>
    /// <param name="fault">What goes wrong.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task<InjectedFault> InjectAsync(string userName, Fault fault, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(userName);
        ArgumentNullException.ThrowIfNull(fault);
        return InjectAsync(fault, fault.Spec with { User = userName }, cancellationToken);
    }

    /// <param name="spec">The fault as the host takes it. A search adds fields of its own.</param>
    internal async Task<InjectedFault> InjectAsync(Fault fault, FaultSpec spec, CancellationToken cancellationToken)
    {
        var added = await Api.PostAsync<FaultReport>("/testing/faults", spec, cancellationToken).ConfigureAwait(false);
        return new InjectedFault(Api, fault, added, Options.WaitTimeout);
    }
}
