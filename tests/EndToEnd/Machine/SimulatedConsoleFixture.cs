namespace MiniKube.EndToEnd.Tests.Machine;

/// <summary>A simulated cluster of an ordinary user, for the tests of its console.</summary>
public sealed class SimulatedConsoleFixture : IAsyncLifetime
{
    private OrdinaryUser? _user;

    public int Nodes { get; init; } = 3;

    /// <summary>The address of the console, with its token.</summary>
    public string Address { get; private set; } = "";

    public async ValueTask InitializeAsync()
    {
        _user = await OrdinaryUser.CreateAsync();
        await RunAsync($"mk up --simulated --nodes {Nodes}");
        Address = (await RunAsync("mk console")).Trim();
    }

    public ValueTask DisposeAsync() => _user?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <summary>Runs a script that must succeed, and returns its output.</summary>
    public async Task<string> RunAsync(string script) => (await _user!.RunAsync(script)).MustSucceed().Output;
}
