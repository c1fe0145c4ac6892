namespace MiniKube.Machinery.Limits;

/// <summary>Whether a holder may take a further amount of a budget.</summary>
/// <param name="held">What the holder has so far.</param>
/// <param name="total">What all holders have so far, including this one.</param>
public delegate bool ShareRule(long held, long total, long amount, long max);

/// <summary>The ways to divide a <see cref="SharedBudget{THolder}"/>.</summary>
public static class Share
{
    /// <summary>Each holder may have the maximum, whatever the others have.</summary>
    public static ShareRule PerHolder { get; } = (held, _, amount, max) => held + amount <= max;

    /// <summary>All holders together may have the maximum.</summary>
    public static ShareRule FirstCome { get; } = (_, total, amount, max) => total + amount <= max;

    /// <summary>Half of what the others have counts toward a holder's maximum, so all together have at most twice the maximum.
    /// If the first one takes all it may, the second gets half as much, and the third a quarter.</summary>
    public static ShareRule HalfOfOthers { get; } = (held, total, amount, max) => held + total + (2 * amount) <= 2 * max;

    /// <summary>Each holder may have what is free, divided by <paramref name="divisor"/>. With four, that is a fifth of all if it is
    /// alone. So a few holders together cannot take everything.</summary>
    public static ShareRule OfWhatIsFree(int divisor = 4) => (held, total, amount, max) => (divisor * held) + total + amount <= max;
}
