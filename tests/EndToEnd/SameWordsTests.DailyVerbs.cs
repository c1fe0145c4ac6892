using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

public sealed partial class SameWordsTests
{
    [Fact]
    public Task Objects_are_generated_as_kubectl_generates_them() => CompareAsync("""
        run words --image=mk-web:1 --dry-run=server
        run words --image=mk-web:1 --env=A=b=c --env=E= -l a=b --annotations=n=x,y --restart=Never --dry-run=client -o yaml -- echo @x
        run words --image=mk-web:1 --port=80 --expose -n kube-system --command --dry-run=client -o jsonpath={.spec.containers} -- sleep 1
        run words --image=mk-web:1 --port=80 --expose -n kube-system --dry-run=client -o jsonpath={.spec.ports}{.spec.selector}
        run words --image=mk-web:1 --overrides='{"spec":{"nodeName":"node-1"}}' --dry-run=client -o yaml
        expose deploy web --name=words --dry-run=server
        expose svc/web --name=words --port=81,82 --target-port=http --type=NodePort --dry-run=client -o yaml
        autoscale deploy web --min=2 --max=5 --cpu-percent=70 --dry-run=server
        create cronjob words --image=mk-web:1 --schedule=@daily --dry-run=client -o jsonpath={..schedule}{..containers}{..restartPolicy} -- echo hi
        set image deploy/web '*=mk-web:2' --dry-run=server
        set image deploy web web=mk-web:1
        patch deploy web -p 'spec: {replicas: 3}'
        patch cm web --type=json -p '[{"op": "add", "path": "/data/a", "value": "b"}]' --dry-run=client -o jsonpath={.data}
        patch deploy web --subresource=scale --type=merge -p '{"spec": {"replicas": 4}}' --dry-run=server
        events --for=deploy/web --types=normal
        events --for=deploy/nope
        """);

    [Fact]
    public Task Daily_verbs_refuse_what_kubectl_refuses() => CompareAsync("""
        run words --image=Bad
        run words --image=mk-web:1 --rm
        expose deploy web
        expose cm web
        autoscale deploy web --min=3 --max=2
        create job words --from=deploy/web
        set image deploy/web nope=mk-web:1
        set env deploy/nope --list
        patch deploy web -p '{"spec": {"replicas": -1}}'
        edit deploy nope
        top pod --sort-by=name
        port-forward svc/web 81
        """);

    [Fact]
    public Task What_mk_lacks_is_done_by_kubectl() => CompareAsync("""
        get deploy web -o go-template='{{.spec.replicas}} {{len .spec.template.spec.containers}}'
        set serviceaccount deploy/nope words
        """);

    [Fact]
    public async Task A_pod_is_run_with_input_and_removed()
    {
        await cluster.ExampleAsync();
        var run = await cluster.ShellAsync($"echo hello | {LocalClusterFixture.Root}/mk run words-once -i --rm --restart=Never "
            + "--image=mk-web:1 --pod-running-timeout=5m --command -- sh -c 'echo first; read word; echo got $word; exit 7'");
        run.MustSay("got hello").MustSay("pod \"words-once\" deleted").MustSay("pod default/words-once terminated (Error)");
        Assert.Equal(7, run.ExitCode);
    }

    [Fact]
    public async Task A_port_of_a_service_is_forwarded()
    {
        await cluster.ExampleAsync();
        var run = await cluster.ShellAsync($$"""
            seen=$(mktemp)
            {{LocalClusterFixture.Root}}/mk port-forward svc/web :http >$seen & forward=$!
            until grep -q 'Forwarding from 127' $seen || ! kill -0 $forward; do sleep 0.2; done
            address=$(awk 'NR == 1 {print $3}' $seen)
            curl -fsS "http://$address/" && curl -fsS "http://$address/"; code=$?
            kill $forward; cat $seen; rm $seen; exit $code
            """);
        run.MustSucceed().MustSay(" from web-").MustSay("-> 8080").MustSay("Handling connection for");
    }
}
