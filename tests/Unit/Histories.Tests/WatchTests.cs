using MiniKube.Fakes.Histories.KeyValue;
using MiniKube.Fakes.Histories.Timelines;
using MiniKube.Fakes.Histories.Watches;

namespace MiniKube.Histories.Tests;

public sealed class WatchTests
{
    private static readonly Change Two = new(2, "a", "x", 1, 2);
    private static readonly Change Three = new(3, "b", "y", 1, 3);
    private static readonly Change ThreeToo = new(3, "a", "y2", 2, 2);
    private static readonly Change Four = new(4, "a", null, 0, 0);
    private static readonly Timeline Timeline = new([Two, Three, ThreeToo, Four]);

    [Fact]
    public void What_happened_in_order_is_accepted() =>
        Assert.Empty(Problems("", 2, Message(Two), Message(Three, ThreeToo, Four), Note(4), Note(9)));

    [Fact]
    public void Only_what_is_watched_counts() => Assert.Empty(Problems("b", 2, Note(2), Message(Three), Note(4)));

    [Fact]
    public void A_late_start_begins_there() => Assert.Empty(Problems("", 4, Message(Four)));

    [Fact]
    public void What_is_missing_is_found()
    {
        Reports("not reliable", "", 2, Message(Three, ThreeToo));
        Reports("not reliable", "", 2, Message(Two), Note(3));
        Reports("not reliable", "", 2, Message(Two), Message(Four));
    }

    [Fact]
    public void What_a_known_defect_loses_may_be_missing_and_nothing_else()
    {
        bool MayMiss(Change change) => change == Four;
        var five = new Change(5, "b", "z", 2, 3);
        var timeline = new Timeline([Two, Three, ThreeToo, Four, five]);
        var watch = new WatchRecord("w", "", 3, WithPrevious: false);
        watch.Add(Message(Three, ThreeToo, five));
        Assert.Empty(WatchChecker.Check(watch, timeline, mayMiss: MayMiss));
        Assert.Contains("not reliable", Assert.Single(WatchChecker.Check(watch, timeline)));
        var worse = new WatchRecord("w", "", 2, WithPrevious: false);
        worse.Add(Message(Two, five));
        Assert.Equal(2, WatchChecker.Check(worse, timeline, mayMiss: MayMiss).Count());
    }

    [Fact]
    public void A_torn_revision_is_found()
    {
        Reports("not atomic", "", 3, Message(Three), Message(ThreeToo));
        Reports("not atomic", "", 3, Message(Three));
    }

    [Fact]
    public void Twice_or_backwards_is_found()
    {
        Reports("not unique", "", 2, Message(Two), Message(Two));
        Reports("not unique", "", 2, Message(Two, Three, ThreeToo, Two));
        Reports("not ordered", "", 2, Message(Two), Message(Three, ThreeToo), Note(2));
    }

    [Fact]
    public void After_a_note_nothing_older_comes() => Reports("not ordered", "", 2, Message(Two), Note(4), Message(Three, ThreeToo));

    [Fact]
    public void A_watch_from_the_future_may_be_noted_the_present() =>
        Assert.Empty(Problems("", 4, Note(2), Note(3), Message(Four), Note(4)));

    [Fact]
    public void A_wrong_value_is_found() => Reports("not what happened", "", 2, Message(Two with { Value = "other" }));

    [Fact]
    public void What_was_before_is_held_against_the_timeline()
    {
        var right = new WatchRecord("w", "", 4, WithPrevious: true);
        right.Add(new WatchDelivery(4, [new WatchedChange(Four, new KeyVersion("y2", 3, 2, 2))]));
        Assert.Empty(WatchChecker.Check(right, Timeline));
        var wrong = new WatchRecord("w", "", 4, WithPrevious: true);
        wrong.Add(new WatchDelivery(4, [new WatchedChange(Four)]));
        Assert.Single(WatchChecker.Check(wrong, Timeline));
    }

    private static WatchDelivery Message(params Change[] changes) =>
        new(changes.Max(c => c.Revision), [.. changes.Select(c => new WatchedChange(c))]);

    private static WatchDelivery Note(long revision) => new(revision, []);

    private static List<string> Problems(string prefix, long from, params WatchDelivery[] deliveries)
    {
        var watch = new WatchRecord("w", prefix, from, WithPrevious: false);
        foreach (var delivery in deliveries) watch.Add(delivery);
        return [.. WatchChecker.Check(watch, Timeline)];
    }

    private static void Reports(string words, string prefix, long from, params WatchDelivery[] deliveries) =>
        Assert.Contains(Problems(prefix, from, deliveries), p => p.Contains(words, StringComparison.Ordinal));
}
