using System.Diagnostics;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;

namespace MiniKube.Benchmarks.Testing;

/// <summary>A process of <c>mk-testing-host</c>, used as the library uses it.</summary>
internal sealed class MeasuredHost(Process process, HttpClient http) : IAsyncDisposable
{
    public double ResidentMegabytes
    {
        get
        {
            process.Refresh();
            return process.WorkingSet64 / (1024.0 * 1024);
        }
    }

    public static async Task<MeasuredHost> StartAsync(string program)
    {
        var process = Process.Start(new ProcessStartInfo(program, ["serve"]) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
        var greeting = JsonNode.Parse(await process.StandardOutput.ReadLineAsync() ?? throw new IOException($"{program} has ended"))!;
        var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri((string)greeting["address"]!) };
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", (string)greeting["token"]!);
        return new MeasuredHost(process, http);
    }

    /// <summary>Returns the ID of a cluster when it is ready.</summary>
    public async Task<string> StartClusterAsync(string settings = "{}")
    {
        using var response = await http.PostAsync("/clusters", new StringContent(settings));
        return (string)JsonNode.Parse(await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync())!["id"]!;
    }

    public async Task StopClusterAsync(string id) => (await http.DeleteAsync($"/clusters/{id}")).EnsureSuccessStatusCode().Dispose();

    public async ValueTask DisposeAsync()
    {
        http.Dispose();
        process.StandardInput.Close();
        await process.WaitForExitAsync();
        process.Dispose();
    }
}
