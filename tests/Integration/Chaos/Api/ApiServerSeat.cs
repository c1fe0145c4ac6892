using MiniKube.Integration.Tests.Chaos.Members;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.Chaos.Api;

/// <summary>An API server: its address, and its process while it is running.</summary>
internal sealed class ApiServerSeat(int number, IReadOnlyList<string> flags, HttpClient health) : ProcessSeat
{
    private readonly int _port = Ports.Take();

    public override string Name => $"a{number}";

    public string Url => $"https://127.0.0.1:{_port}";

    public void Start() => Process = ChildProcess.Start(
        TestedPrograms.PathOf("mk-apiserver"), ["--bind-address", "127.0.0.1", "--secure-port", $"{_port}", .. flags]);

    public Task WaitUntilReadyAsync() => Process!.WaitUntilAsync(IsReadyAsync);

    private async Task<bool> IsReadyAsync()
    {
        try
        {
            using var response = await health.GetAsync($"{Url}/readyz");
            return response.IsSuccessStatusCode;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            return false;
        }
    }
}
