namespace MiniKube.Mk.Tests.Explaining;

[Collection(ApiCommandTests.Collection)]
public sealed class ExplainTests : RecordedCommandTests
{
    private static readonly Dictionary<string, string> Widget = Sections("Explaining", "Widget.txt");

    public static TheoryData<string> Lines => [.. CommandLines(Widget)];

    [Theory]
    [MemberData(nameof(Lines))]
    public async Task A_schema_is_explained_as_kubectl_explains_it(string line)
    {
        Serve("example.com", "Widget", Widget);
        Assert.Equal(Widget[line], await PrintedAsync(line));
    }
}
