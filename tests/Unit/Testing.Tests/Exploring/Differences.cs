using MiniKube.Testing.Comparing;

namespace MiniKube.Testing.Tests.Exploring;

internal static class Differences
{
    /// <summary>Returns the differences as a finding shows them.</summary>
    public static List<string> Lines(this List<Difference> differences) => differences.ConvertAll(difference => difference.ToString());
}
