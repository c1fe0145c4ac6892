using MiniKube.ApiServer.Tests.Scenarios;
using MiniKube.ControlPlane.ApiServer.Requests;

namespace MiniKube.ApiServer.Tests.Resources;

/// <summary>What is accepted with a warning, and in which words.</summary>
public sealed class WarningsTests
{
    private const string File = "Resources/testdata/warnings.txt";

    public static TheoryData<string> Scenarios => ValidationTests.Titles(File);

    [Theory]
    [MemberData(nameof(Scenarios))]
    public async Task A_new_object_is_accepted_with_the_warnings_clients_know(string title)
    {
        Scenario scenario = ValidationTests.Find(File, title);
        RequestContext context = Strategies.Context(scenario.Resource);

        Assert.Equal("", await Strategies.CreateErrorsAsync(context, scenario.Decode()));
        Assert.Equal(scenario.Expected, string.Join('\n', context.Warnings));
    }
}
