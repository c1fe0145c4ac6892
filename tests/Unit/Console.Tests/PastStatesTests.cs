using MiniKube.Addons.Console.Watching;

namespace MiniKube.Console.Tests;

public sealed class PastStatesTests
{
    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch;

    [Fact]
    public void The_state_of_an_entry_outlasts_the_last_ten_minutes_and_any_number_of_Events()
    {
        var pages = new OpenPages();
        pages.Show(OpenPages.ObjectsName, "\"before\"");
        pages.ShowView(Start, "0");
        var seen = pages.AfterLastView;
        pages.Append(["\"fault\""]);
        for (var second = 1; second <= 3000; second++)
        {
            pages.Append([$"{second}"], areEvents: true);
            pages.ShowView(Start.AddSeconds(second), $"{second}");
            pages.Show(OpenPages.ObjectsName, "\"after\"");
        }

        Assert.Equal("""[{"view":1,"objects":"before"}]""", pages.Past.UpTo(seen.ToUnixTimeMilliseconds()));
        Assert.Equal(1 + 1000 + 600, pages.Past.Times().Length);
    }

    [Theory]
    [InlineData(0, "[0]")]
    [InlineData(1, "[0,1]")]
    [InlineData(2000, "[900]")]
    [InlineData(long.MaxValue, "[900]")]
    public void A_state_comes_with_those_just_before_it(long time, string found)
    {
        var past = new PastStates(maxMarked: 1);
        Assert.Equal("[]", past.UpTo(time));
        foreach (var second in (int[])[0, 1, 900]) past.Add(Start.AddSeconds(second), $"{second}", StateMark.None);
        Assert.Equal(found, past.UpTo(time));
    }
}
