using MiniKube.Fakes.Histories.Accounts;
using MiniKube.Fakes.Histories.Watches;
using MiniKube.Machinery.Histories.Linearizability;
using MiniKube.Machinery.Histories.Objects;

namespace MiniKube.Histories.Tests;

/// <summary>
/// Histories of one API object, in the order of their calls; each is answered before the next is called unless it says otherwise.
/// </summary>
public sealed class ObjectTests
{
    private static readonly ObjectState Off = State("off");
    private static readonly ObjectState On = State("on");

    [Fact]
    public void Changes_have_revisions_and_what_changes_nothing_has_the_last() => Assert.Equal(Judgement.Linearizable, Judge(
        Created(), Set("on", Shows(On, 2)), Set("on", Shows(On, 2)), Read(Shows(On, 2)), Delete(new ObjectAnswer(200, null, "u", null)),
        Read(Refused(404))));

    [Fact]
    public void A_dropped_write_is_found()
    {
        Assert.Equal(Judgement.Violated, Judge(Created(), Set("on", Shows(On, 2)), Set("off", Shows(Off, 1))));
        Assert.Equal(Judgement.Violated, Judge(Created(), Set("on", Shows(On, 2)), Set("off", Shows(Off, 3)), Read(Shows(On, 2))));
    }

    [Fact]
    public void An_old_answer_is_found() =>
        Assert.Equal(Judgement.Violated, Judge(Created(), Set("on", Shows(On, 2)), Read(Shows(Off, 1))));

    [Fact]
    public void A_write_without_an_answer_may_have_happened_or_not()
    {
        Assert.Equal(Judgement.Linearizable, Judge(Created(), Set("on", null), Read(Shows(Off, 1)), Read(Shows(On, 2))));
        Assert.Equal(Judgement.Violated, Judge(Created(), Set("on", null), Read(Shows(On, 2)), Read(Shows(Off, 1))));
    }

    [Fact]
    public void A_dry_run_answers_as_if_and_changes_nothing()
    {
        Assert.Equal(Judgement.Linearizable, Judge(Created(), Set("on", Shows(On, 1)) with { IsDryRun = true }, Read(Shows(Off, 1))));
        Assert.Equal(Judgement.Violated, Judge(Created(), Set("on", Shows(Off, 1)) with { IsDryRun = true }));
    }

    [Fact]
    public void Preconditions_must_hold_and_may_only_be_refused_when_they_do_not()
    {
        var wanted = new Precondition("u", 1);
        Assert.Equal(Judgement.Linearizable,
            Judge(Created(), Set("on", Shows(On, 2)) with { Precondition = wanted },
                Set("off", Refused(409)) with { Precondition = wanted }));
        Assert.Equal(Judgement.Violated, Judge(Created(), Set("on", Refused(409)) with { Precondition = wanted }));
        Assert.Equal(Judgement.Violated,
            Judge(Created(), Set("on", Shows(On, 2)), Set("off", Shows(Off, 3)) with { Precondition = wanted }));
    }

    [Fact]
    public void A_held_object_goes_with_its_finalizer()
    {
        var held = Off.With(held: true);
        var marked = held.With(beingDeleted: true);
        var create = Operation("create", ObjectRules.Create(held), Shows(held, 1) with { Code = 201 });
        var release = Operation("release", ObjectRules.Release, Shows(marked.With(held: false), 3));
        Assert.Equal(Judgement.Linearizable,
            Judge(create, Delete(Shows(marked, 2)), Delete(Shows(marked, 2)), release, Read(Refused(404))));
    }

    [Fact]
    public void Watches_with_a_selector_see_objects_come_and_go()
    {
        var account = new ObjectAccount([new(1, "o", Off), new(2, "o", On), new(3, "o", Off), new(4, "o", null)]);
        var watch = new WatchRecord("w", "", 1, WithPrevious: false);
        watch.Add(new WatchDelivery(2, [new WatchedChange(ObjectChange.Event(2, "o", "ADDED", On))]));
        watch.Add(new WatchDelivery(3, [new WatchedChange(ObjectChange.Event(3, "o", "DELETED", On))]));
        watch.Add(new WatchDelivery(9, []));
        Assert.Empty(WatchChecker.Check(watch, account.Events(o => o["flag"] == "on")));
        Assert.NotEmpty(WatchChecker.Check(watch, account.Events(_ => true)));
    }

    [Fact]
    public void Lists_show_the_state_of_their_revision_and_none_that_they_may_not()
    {
        var account = new ObjectAccount([new(1, "o", Off), new(2, "o", On)]);
        ObjectList List(long revision, ObjectState state, long changed) =>
            new() { What = "list", Revision = revision, Items = new Dictionary<string, ListedObject> { ["o"] = new(state, changed) } };
        Assert.Empty(account.Check([List(1, Off, 1), List(2, On, 2) with { AtLeast = 1 }], []));
        Assert.Single(account.Check([List(1, On, 2)], []));
        Assert.Single(account.Check([List(2, On, 2) with { Exactly = 1 }], []));
        Assert.Single(
            account.Check([List(1, Off, 1) with { IsConsistent = true, Called = 5 }], [Read(Shows(On, 2)) with { Returned = 4 }]));
        Assert.Null(account.Check(new OldRead("get", "o", new ListedObject(Off, 1), 0)));
        Assert.NotNull(account.Check(new OldRead("get", "o", new ListedObject(Off, 1), 2)));
        Assert.NotNull(account.Check(new OldRead("get", "o", null, 1)));
    }

    private static Judgement Judge(params ObjectOperation[] history) =>
        ObjectHistories.Check(history.Select((o, i) => o with { Called = 2 * i, Returned = o.Answer is null ? null : (2 * i) + 1 })).Values
            .Single().Judgement;

    private static ObjectState State(string flag) => ObjectState.Of([KeyValuePair.Create("flag", flag)]);

    private static ObjectOperation Created() => Operation("create", ObjectRules.Create(Off), Shows(Off, 1) with { Code = 201 });

    private static ObjectOperation Set(string flag, ObjectAnswer? answer) =>
        Operation($"set {flag}", ObjectRules.Set("flag", flag), answer);

    private static ObjectOperation Read(ObjectAnswer answer) => Operation("get", ObjectRules.Read, answer);

    private static ObjectOperation Delete(ObjectAnswer answer) => Operation("delete", ObjectRules.Delete, answer);

    private static ObjectOperation Operation(string what, Func<ObjectState?, Outcome> rule, ObjectAnswer? answer) =>
        new() { Client = "c", Key = "o", What = what, Rule = rule, Answer = answer };

    private static ObjectAnswer Shows(ObjectState state, long revision) => new(200, state, "u", revision);

    private static ObjectAnswer Refused(int code) => new(code, null, null, null);
}
