using System.Text;

namespace MiniKube.ControlPlane.ApiServer.Requests.Validation;

/// <summary>Creates the same unified diff as Kubernetes. It finds the longest run of common lines and recurses on both sides of it
/// (Ratcliff and Obershelp). Libraries that look for the shortest diff split the items of a list in other places.</summary>
public sealed class UnifiedDiff
{
    private const int Context = 3;

    /// <summary>After so many comparisons, what remains is shown as replaced.</summary>
    private const int MostSteps = 1_000_000;

    private readonly string[] _a;
    private readonly string[] _b;
    private readonly Dictionary<string, int[]> _placesInB;
    private int _steps;

    private UnifiedDiff(string[] a, string[] b)
    {
        (_a, _b) = (a, b);
        // In a long text, lines as frequent as a closing brace do not start a run.
        int most = b.Length < 200 ? b.Length : (b.Length / 100) + 1;
        _placesInB = b.Index().GroupBy(line => line.Item, line => line.Index).Where(places => places.Count() <= most)
            .ToDictionary(places => places.Key, places => places.ToArray());
    }

    public static string Of(string[] before, string[] now)
    {
        var diff = new UnifiedDiff(before, now);
        List<List<Part>> hunks = [];
        foreach (Part change in diff.Changes())
        {
            if (hunks.Count == 0 || change.StartA - hunks[^1][^1].EndA > 2 * Context)
                hunks.Add([]);
            hunks[^1].Add(change);
        }
        return string.Concat(hunks.Select(diff.Print));
    }

    private IEnumerable<Part> Changes()
    {
        var open = new Stack<Part>([new Part(0, _a.Length, 0, _b.Length)]);
        while (open.TryPop(out Part part))
        {
            if (LongestRun(part) is var run && run.EndA > run.StartA)
            {
                open.Push(part with { StartA = run.EndA, StartB = run.EndB });
                open.Push(part with { EndA = run.StartA, EndB = run.StartB });
            }
            else if (part.EndA > part.StartA || part.EndB > part.StartB)
            {
                yield return part;
            }
        }
    }

    private Part LongestRun(Part within)
    {
        var (a, b, length) = (within.StartA, within.StartB, 0);
        Dictionary<int, int> previous = [], current = []; // the lengths of the runs that end at a line of b
        for (int i = within.StartA; i < within.EndA && _steps < MostSteps; i++)
        {
            int[] places = _placesInB.GetValueOrDefault(_a[i], []);
            _steps += places.Length + 1;
            foreach (int j in places.Where(j => j >= within.StartB && j < within.EndB))
                if ((current[j] = previous.GetValueOrDefault(j - 1) + 1) > length)
                    (a, b, length) = (i - current[j] + 1, j - current[j] + 1, current[j]);
            (previous, current) = (current, previous);
            current.Clear();
        }
        while (a > within.StartA && b > within.StartB && _a[a - 1] == _b[b - 1])
            (a, b, length) = (a - 1, b - 1, length + 1);
        while (a + length < within.EndA && b + length < within.EndB && _a[a + length] == _b[b + length])
            length++;
        return new Part(a, a + length, b, b + length);
    }

    private string Print(List<Part> changes)
    {
        var (first, last) = (changes[0], changes[^1]);
        var (above, below) = (Math.Min(Context, first.StartA), Math.Min(Context, _a.Length - last.EndA));
        var text = new StringBuilder(
            $"@@ -{Range(first.StartA - above, last.EndA + below)} +{Range(first.StartB - above, last.EndB + below)} @@\n");
        int next = first.StartA - above;
        foreach (Part change in changes)
        {
            Append(' ', _a[next..change.StartA]);
            Append('-', _a[change.StartA..change.EndA]);
            Append('+', _b[change.StartB..change.EndB]);
            next = change.EndA;
        }
        Append(' ', _a[next..(next + below)]);
        return text.ToString();

        void Append(char mark, string[] lines) => Array.ForEach(lines, line => text.Append(mark).Append(line).Append('\n'));
    }

    private static string Range(int start, int end) => (end - start) switch
    {
        0 => $"{start},0",
        1 => $"{end}",
        var count => $"{start + 1},{count}",
    };

    /// <summary>Lines of both texts. The ends are exclusive.</summary>
    private readonly record struct Part(int StartA, int EndA, int StartB, int EndB);
}
