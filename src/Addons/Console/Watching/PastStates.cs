using System.IO.Compression;
using System.Text;

namespace MiniKube.Addons.Console.Watching;

/// <summary>Why a state is kept after it has left the last ten minutes.</summary>
internal enum StateMark
{
    None,

    /// <summary>An Event in the timeline leads to it. Any tenant can write Events, so these states have a limit of their own.</summary>
    Event,

    /// <summary>Another entry of the timeline leads to it.</summary>
    Change,
}

/// <summary>What the pages have shown: each state of the last ten minutes of watching, and the earlier ones to which entries of the
/// timeline lead. They are kept compressed. Thread-safe.</summary>
/// <param name="maxMarked">How many earlier states are kept for each mark.</param>
internal sealed class PastStates(int maxMarked)
{
    private const int MaxRecent = 600;

    /// <summary>The page computes rates and charts from the states that lead up to the one that it shows.</summary>
    private const int MaxLeading = 29;
    private static readonly TimeSpan LeadingTime = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();

    /// <summary>The oldest first.</summary>
    private readonly List<State> _states = [];

    public void Add(DateTimeOffset time, string json, StateMark mark)
    {
        var state = new State(time, Compress(json), mark);
        lock (_gate)
        {
            _states.Add(state);
            var earlier = _states.Count - MaxRecent;
            if (earlier <= 0) return;

            var leaving = _states[earlier - 1].Mark;
            var limit = leaving == StateMark.None ? 0 : maxMarked;
            if (_states.Take(earlier).Count(s => s.Mark == leaving) > limit) _states.RemoveAt(_states.FindIndex(s => s.Mark == leaving));
        }
    }

    /// <summary>The times of all states, in milliseconds since 1970.</summary>
    public long[] Times()
    {
        lock (_gate) return [.. _states.Select(s => s.Time.ToUnixTimeMilliseconds())];
    }

    /// <summary>A JSON array that ends with the first state at or after the time, or with the latest one if there is none yet.</summary>
    /// <param name="time">In milliseconds since 1970.</param>
    public string UpTo(long time)
    {
        List<State> found;
        lock (_gate)
        {
            var index = _states.FindIndex(s => s.Time.ToUnixTimeMilliseconds() >= time);
            found = [.. _states.Take(index < 0 ? _states.Count : index + 1).TakeLast(MaxLeading + 1)];
        }

        var leading = found.Where(s => found[^1].Time - s.Time <= LeadingTime);
        return $"[{string.Join(',', leading.Select(s => Expand(s.Content)))}]";
    }

    private static byte[] Compress(string json)
    {
        using var content = new MemoryStream();
        using (var compressor = new DeflateStream(content, CompressionLevel.Optimal)) compressor.Write(Encoding.UTF8.GetBytes(json));
        return content.ToArray();
    }

    private static string Expand(byte[] content)
    {
        using var reader = new StreamReader(new DeflateStream(new MemoryStream(content), CompressionMode.Decompress));
        return reader.ReadToEnd();
    }

    private sealed record State(DateTimeOffset Time, byte[] Content, StateMark Mark);
}
