using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Selectors;

public static class SelectorSize
{
    extension(LabelSelector selector)
    {
        /// <summary>The number of keys and values: about as many comparisons are needed for each object.</summary>
        public int Terms =>
            (2 * (selector.MatchLabels?.Count ?? 0)) + (selector.MatchExpressions ?? []).Sum(e => 1 + (e.Values?.Count ?? 0));
    }
}
