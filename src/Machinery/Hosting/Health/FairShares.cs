using MiniKube.Machinery.Limits;

namespace MiniKube.Machinery.Hosting.Health;

/// <summary>Divides a limited number of slots, such as sockets, among holders that do not trust each other. Each may hold a quarter of what
/// is free, which is a fifth of all if it is alone. So a few holders together cannot take everything. Thread-safe.</summary>
/// <param name="divisor">Each holder is limited to the number of free slots divided by this value.</param>
[Obsolete("Use MiniKube.Machinery.Limits.SharedBudget with Share.OfWhatIsFree.")]
public sealed class FairShares<THolder>(int most, int divisor = 4) where THolder : notnull
{
    // The limit is the caller's, so it is not one of those in the manual.
    private static readonly Lazy<Limit> Unnamed = new(() => new Limit("fair-shares", 0, "slots") { Rule = "", InKubernetes = "" });

    private readonly SharedBudget<THolder> _slots = new(Unnamed.Value, Share.OfWhatIsFree(divisor), most);

    /// <summary>Takes a slot, which is free again when the result is disposed.</summary>
    /// <returns>Null if the holder has its share already.</returns>
    public IDisposable? TryTake(THolder holder) => _slots.TryTake(holder);
}
