namespace MiniKube.Node.Proxy.Commands;

/// <summary>Rules that another program, such as a firewall, may change. Reading them can take seconds, so the check has two parts, and
/// only the second one holds up a write.</summary>
public interface IKernelRules
{
    /// <summary>Only reads, and may run during a write. Calls must not overlap.</summary>
    /// <returns>False if <see cref="ConfirmLossAsync"/> is due.</returns>
    Task<bool> LooksIntactAsync(CancellationToken cancellationToken);

    /// <summary>Says whether somebody else has changed the rules. The next write then starts from what the kernel holds. It must not
    /// run during a write.</summary>
    Task<bool> ConfirmLossAsync(CancellationToken cancellationToken);
}

public static class KernelRules
{
    /// <summary>Both parts of the check, one after the other.</summary>
    public static async Task<bool> LostRulesAsync(this IKernelRules rules, CancellationToken cancellationToken) =>
        !await rules.LooksIntactAsync(cancellationToken) && await rules.ConfirmLossAsync(cancellationToken);
}
