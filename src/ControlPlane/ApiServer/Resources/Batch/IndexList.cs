using System.Globalization;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Resources.Batch;

/// <summary>A list of completion indexes, such as <c>1,3-5</c>.</summary>
/// <param name="Ranges">In increasing order, up to the first invalid part.</param>
/// <param name="Problem">Why the list is not valid, or null.</param>
internal sealed record IndexList(string? Text, List<(int First, int Last)> Ranges, string? Problem)
{
    public static IndexList Parse(string? text, int completions)
    {
        List<(int First, int Last)> ranges = [];
        return new(text, ranges, string.IsNullOrEmpty(text) ? null : Read(text, completions, ranges));
    }

    public void Report(FieldPath parent, string member, FieldErrors errors)
    {
        if (Problem is not null)
            errors.Invalid(parent.Child(member), Text, $"error parsing {member}: {Problem}");
    }

    /// <summary>The lowest index that is in both lists.</summary>
    public int? FirstIn(IndexList other)
    {
        for (int i = 0, j = 0; i < Ranges.Count && j < other.Ranges.Count;)
        {
            if (Ranges[i].Last < other.Ranges[j].First)
                i++;
            else if (other.Ranges[j].Last < Ranges[i].First)
                j++;
            else
                return Math.Max(Ranges[i].First, other.Ranges[j].First);
        }
        return null;
    }

    private static string? Read(string text, int completions, List<(int First, int Last)> ranges)
    {
        int previous = -1;
        foreach (string interval in text.Split(','))
        {
            string[] ends = interval.Split('-');
            if (ends.Length > 2)
                return $"the fragment \"{interval}\" violates the requirement that an index interval can have at most two parts "
                    + "separated by '-'";
            int? first = null;
            foreach (string end in ends)
            {
                if (!int.TryParse(end, NumberStyles.None, CultureInfo.InvariantCulture, out int index))
                    return $"cannot convert string to integer for index: \"{end}\"";
                if (index >= completions)
                    return $"too large index: \"{end}\"";
                if (index <= previous)
                    return $"non-increasing order, previous: {previous}, current: {index}";
                (first, previous) = (first ?? index, index);
            }
            ranges.Add((first!.Value, previous));
        }
        return null;
    }
}
