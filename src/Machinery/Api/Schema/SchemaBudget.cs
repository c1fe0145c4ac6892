namespace MiniKube.Machinery.Api.Schema;

/// <summary>The steps, of about 100 ns each, that are left for one object or for all defaults of one definition. A schema with many rules
/// and an object with many values are small, but to check each value against each rule can take hours.</summary>
public sealed class SchemaBudget(long steps = SchemaBudget.MostSteps)
{
    public const long MostSteps = 3_000_000;

    private long _left = steps;

    public bool IsExceeded => _left < 0;

    internal long Left => _left;

    /// <summary>The additional steps to look up a long name of the schema in an object.</summary>
    internal static int StepsToFind(string name) => name.Length / 128;

    /// <returns>False if the budget is exceeded.</returns>
    internal bool Spend(long steps) => _left >= 0 && (_left -= steps) >= 0;
}
