namespace MiniKube.ControlPlane.Scheduler.Framework;

/// <summary>A sum of amounts that does not overflow, and from which each can be subtracted again. Any number of pods can name one node.
/// </summary>
/// <param name="Wrapped">The exact sum, unless it has wrapped around.</param>
/// <param name="Coarse">The sum of the upper 32 bits, which shows when <paramref name="Wrapped"/> is too large to use.</param>
internal sealed record ResourceSum(ResourceAmounts Wrapped, ResourceAmounts Coarse)
{
    public static readonly ResourceSum Zero = new(ResourceAmounts.None, ResourceAmounts.None);

    /// <summary>The sum, or <see cref="ResourceAmounts.Largest"/> for a resource that is well above that.</summary>
    public ResourceAmounts Total => ResourceAmounts.Combine(Wrapped, Coarse,
        static (sum, coarse) => coarse > (ResourceAmounts.Largest >> 32) ? ResourceAmounts.Largest : sum);

    public ResourceSum Plus(ResourceAmounts amounts) =>
        new(Wrapped + amounts, ResourceAmounts.Combine(Coarse, amounts, static (coarse, amount) => coarse + (amount >> 32)));

    public ResourceSum Minus(ResourceAmounts amounts) =>
        new(Wrapped - amounts, ResourceAmounts.Combine(Coarse, amounts, static (coarse, amount) => coarse - (amount >> 32)));
}
