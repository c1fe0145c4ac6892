using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using CoreEvent = MiniKube.Machinery.Api.Types.Core.Event;

namespace MiniKube.Machinery.Client.Events;

/// <summary>How to write an event: as a new Event, or as a higher count of an existing one.</summary>
internal sealed record EventPlan(string Key, CoreEvent Event, bool IsRepeat)
{
    public byte[] Patch()
    {
        var patch = new JsonObject
        {
            ["count"] = Event.Count,
            ["lastTimestamp"] = Event.LastTimestamp?.ToString(),
            ["message"] = Event.Message,
        };
        return System.Text.Encoding.UTF8.GetBytes(patch.ToJsonString());
    }
}

/// <summary>Counts repeated events, combines similar ones, and limits how many an object can have. Not safe for concurrent use.</summary>
internal sealed class EventCorrelator(string component, string? host, TimeProvider time)
{
    private const int MaxKnown = 4096;
    private const int MaxName = 253;
    private const int MaxSimilar = 10;
    private const int Burst = 25;
    private static readonly TimeSpan SimilarWindow = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan Refill = TimeSpan.FromMinutes(5);

    private readonly Dictionary<string, CoreEvent> _written = [];
    private readonly Dictionary<string, SimilarEvents> _similar = [];
    private readonly Dictionary<string, Allowance> _allowances = [];

    /// <summary>Null if the object has had too many events already.</summary>
    public EventPlan? Correlate(RecordedEvent recorded)
    {
        var isCombined = RecordSimilar(recorded);
        if (!Allows(recorded)) return null;
        var message = isCombined ? $"(combined from similar events): {recorded.Message}" : recorded.Message;
        var key = isCombined ? SimilarityKey(recorded) : $"{SimilarityKey(recorded)}|{message}";
        Time now = recorded.At;
        if (_written.TryGetValue(key, out var before))
        {
            var repeated = before with { Count = (before.Count ?? 1) + 1, LastTimestamp = now, Message = message };
            return new EventPlan(key, repeated, IsRepeat: true);
        }

        return new EventPlan(key, Make(recorded, message, now), IsRepeat: false);
    }

    public void Sent(EventPlan plan, CoreEvent sent)
    {
        Trim(_written);
        _written[plan.Key] = sent;
    }

    /// <summary>The same event as a new object.</summary>
    public CoreEvent Recreate(CoreEvent old) => old with
    {
        Metadata = new ObjectMeta { Name = NameFor(old.InvolvedObject?.Name ?? "", time.GetUtcNow()), Namespace = old.Metadata?.Namespace },
    };

    private CoreEvent Make(RecordedEvent recorded, string message, Time now) => new()
    {
        Metadata = new ObjectMeta
        {
            Name = NameFor(recorded.About.Name ?? "", recorded.At),
            Namespace = string.IsNullOrEmpty(recorded.About.Namespace) ? "default" : recorded.About.Namespace,
        },
        InvolvedObject = recorded.About,
        Type = recorded.Type,
        Reason = recorded.Reason,
        Message = message,
        Count = 1,
        FirstTimestamp = now,
        LastTimestamp = now,
        Source = new EventSource { Component = component, Host = host },
        ReportingComponent = component,
        ReportingInstance = host ?? "",
    };

    private static string NameFor(string about, DateTimeOffset at)
    {
        var suffix = string.Create(CultureInfo.InvariantCulture,
            $".{(at - DateTimeOffset.UnixEpoch).Ticks * 100:x}{Random.Shared.Next(16):x}");
        var room = MaxName - suffix.Length;
        return (about.Length > room ? about[..room].TrimEnd('.', '-') : about) + suffix;
    }

    /// <summary>Records the message. True if the event is to be combined with similar ones: from the tenth different message with the same
    /// reason within ten minutes.</summary>
    private bool RecordSimilar(RecordedEvent recorded)
    {
        var key = SimilarityKey(recorded);
        if (!_similar.TryGetValue(key, out var similar) || recorded.At - similar.Last > SimilarWindow)
        {
            Trim(_similar);
            _similar[key] = similar = new SimilarEvents();
        }

        similar.Last = recorded.At;
        similar.Messages.Add(recorded.Message);
        if (similar.Messages.Count < MaxSimilar) return false;
        similar.Messages.Remove(recorded.Message);
        return true;
    }

    /// <summary>An object can have 25 events of each type at once, and then one every five minutes.</summary>
    private bool Allows(RecordedEvent recorded)
    {
        var key = $"{recorded.About.Kind}|{recorded.About.Namespace}|{recorded.About.Name}|{recorded.About.Uid}|{recorded.Type}";
        if (!_allowances.TryGetValue(key, out var allowance))
        {
            Trim(_allowances);
            _allowances[key] = allowance = new Allowance { Left = Burst, Filled = recorded.At };
        }

        var earned = Math.Max(0, (recorded.At - allowance.Filled) / Refill); // the clock may have been set back
        allowance.Left = Math.Min(Burst, allowance.Left + earned);
        allowance.Filled = recorded.At;
        if (allowance.Left < 1) return false;
        allowance.Left--;
        return true;
    }

    private static string SimilarityKey(RecordedEvent e) =>
        $"{e.About.Kind}|{e.About.Namespace}|{e.About.Name}|{e.About.Uid}|{e.About.FieldPath}|{e.Type}|{e.Reason}";

    // When there are too many entries, half of them are dropped. Their events start a new count.
    private static void Trim<TValue>(Dictionary<string, TValue> known)
    {
        if (known.Count < MaxKnown) return;
        foreach (var key in known.Keys.Take(MaxKnown / 2).ToList()) known.Remove(key);
    }

    private sealed class SimilarEvents
    {
        public HashSet<string> Messages { get; } = [];

        public DateTimeOffset Last { get; set; }
    }

    private sealed class Allowance
    {
        public double Left { get; set; }

        public DateTimeOffset Filled { get; set; }
    }
}
